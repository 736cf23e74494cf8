package history

// Scope says which keys and channels are the lock's, and which belong to the service around it. The names are
// patterns: <key> stands for the key that the lock was given, and # for a part that varies.
type Scope struct {
	Lock      []string `json:"lock,omitempty"`      // beside the watched keys
	Service   []string `json:"service,omitempty"`   // nothing ties them to the lock
	Transacts bool     `json:"transacts,omitempty"` // the lock sends MULTI
	// Left are those of Service that a call has left without an expiry.
	Left []string `json:"left,omitempty"`
}
