package chaos

// deleteSpec removes the lock's key, or every key, without notifying waiters. An administrator, an
// eviction or a deployment that flushes a shared cache does the same (redisson#3829).
var deleteSpec = Spec{
	Name:    "delete",
	Doc:     "removes the lock's key, or every key, as a third party",
	Brief:   "Redis loses the key",
	Class:   ClassLostKey,
	Effects: []Effect{LosesKey, LosesData},
	Params: []Param{
		{Name: "keys", Kind: KindWord, Required: true, OneOf: []string{"lock", "all"},
			Doc: "lock: the lock's key alone, as by hand or by eviction; all: every key, as FLUSHALL does"},
	},
	New: func(a Args) (Fault, error) { return deletion{all: a.Words["keys"] == "all"}, nil },
	Text: func(a Args) string {
		if a.Words["keys"] == "all" {
			return "flushes Redis, as a third party"
		}
		return "deletes the lock's key, as a third party"
	},
}

type deletion struct{ all bool }

func (f deletion) Inject(w World, _ string, fired func(string)) (func(), error) {
	return once(fired)(w.DeleteKeys(f.all))
}

func (f deletion) effects() []Effect {
	if f.all {
		return []Effect{LosesKey, LosesData}
	}
	return []Effect{LosesKey}
}
