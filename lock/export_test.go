package lock

// Remembered counts the requests that the lock keeps in memory.
func (r *Redlock) Remembered() (n int) {
	for _, m := range r.base.keeper.(*quorum).servers {
		for range m.requests.Range {
			n++
		}
	}
	return n
}
