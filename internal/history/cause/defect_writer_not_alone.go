package cause

var writerNotAlone = Entry{
	Name:     "writer-not-alone",
	Kind:     Defect,
	Harm:     "a writer and a reader are inside at once",
	Evidence: "one side enters without waiting for the other, whose lease has not ended",
	Repair:   "in one script, admit a reader only if no writer holds the lock, and a writer only if no reader does; let all state expire together",
	Wrong:    "RLock: if INCR readers == 1: SET key NX PX lease  # readers outlives key",
	Right:    "RLock: if no writer: ZADD readers now+lease token\nLock:  if no writer and no live reader: SET key token PX lease",
	rules:    onIntrusion((*hold).intruded),
}

// intruded returns a clue if the other side entered during the hold.
func (h *hold) intruded() *clue {
	entry := h.intruder()
	if entry == nil {
		return nil
	}
	sides := "reader %s entered beside writer %s"
	if h.reads(h.who) {
		sides = "writer %s entered beside reader %s"
	}
	if died := h.deadReader(entry.At); died != nil {
		return when(true, sides+", after reader %s had died", entry.Client, h.who, died.Client).see(died)
	}
	return when(true, sides, entry.Client, h.who)
}
