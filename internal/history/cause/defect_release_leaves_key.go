package cause

var releaseLeavesKey = Entry{
	Name:     "release-leaves-key",
	Kind:     Defect,
	Harm:     "others wait for a whole lease after a release",
	Evidence: "the key stays after a release that no fault disturbed",
	Repair:   "release with the key and the token of this very acquire, which no other thread may change",
	Wrong:    "Unlock: remove(lock.token)  # shared by all holds",
	Right:    "Unlock: remove(hold.token)",
	rules: []rule{
		on(func(o *orphan) *clue {
			return when(o.afterRelease() && !o.ofEarlierTry(), "%s's release left its key, with no fault in its way", o.who).see(o.locked, o.released)
		}),
	},
}
