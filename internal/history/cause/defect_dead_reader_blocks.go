package cause

var deadReaderBlocks = Entry{
	Name:     "dead-reader-blocks",
	Kind:     Defect,
	Mistake:  "a dead reader's share of the lock does not expire",
	Harm:     "no writer gets the lock after a reader has died, for as long as other readers come",
	Evidence: "a client is refused although nobody holds the lock and the dead reader's lease is over",
	Repair:   "keep each reader's token in a sorted set, scored by the end of its lease by {server}'s TIME; let a reader renew only its own entry, and let the writer's script first drop the expired entries",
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
