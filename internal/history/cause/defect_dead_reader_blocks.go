package cause

var deadReaderBlocks = Entry{
	Name:     "dead-reader-blocks",
	Kind:     Defect,
	Harm:     "no writer gets the lock after a reader has died, for as long as other readers come",
	Evidence: "a client is refused although nobody is inside and the dead reader's lease is over",
	Repair:   "give each reader an entry with its own expiry, which no other reader extends",
	Wrong:    "RLock: INCR readers\n       PEXPIRE readers lease",
	Right:    "RLock: ZADD readers now+lease token\nLock:  drop entries before now; take if none is left",
	rules: []rule{
		on(func(w *wait) *clue {
			died := w.deadReader(w.from)
			if died == nil || w.Property != "stuck" || w.asleep() {
				return nil
			}
			return when(true, "reader %s still kept %s out %s after its death", died.Client, w.who, span(w.At-died.At)).see(died)
		}),
	},
}
