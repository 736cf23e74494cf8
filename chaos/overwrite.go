package chaos

// overwriteSpec sets the lock's key, like an operator who forces the lock or a program with the
// same key.
var overwriteSpec = Spec{
	Name:    "overwrite",
	Doc:     "sets the lock's key to a foreign string, as a third party",
	Brief:   "a third party sets the key",
	Class:   ClassOther,
	Rare:    true,
	Effects: []Effect{LosesKey},
	Params: []Param{
		{Name: "expiry", Kind: KindWord, OneOf: []string{"lease", "never"},
			Doc: "lease: the new key lives for one lease, as if absent; never: it does not expire"},
	},
	New: func(a Args) (Fault, error) { return overwrite{expires: a.Words["expiry"] != "never"}, nil },
	Text: func(a Args) string {
		if a.Words["expiry"] == "never" {
			return "sets the lock's key without expiry, as a third party"
		}
		return "sets the lock's key for one lease, as a third party"
	},
}

type overwrite struct{ expires bool }

func (f overwrite) Inject(w World, _ string, fired func(string)) (func(), error) {
	return once(fired)(w.OverwriteKey(f.expires))
}
