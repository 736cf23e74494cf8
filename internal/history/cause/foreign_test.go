package cause

import (
	"regexp"
	"slices"
	"testing"
)

// onlyInGo are the defects that need a goroutine, or a context that outlives a call.
var onlyInGo = []string{"busy-loop", "goroutine-leak", "release-under-ended-context", "renewal-under-acquire-context"}

func TestAdviceForPythonAndNodeHasNoWordsOfGo(t *testing.T) {
	goWords := regexp.MustCompile(`context|goroutine|a channel|go-redis|panic|defer|Env\.|Methods|Keeps|Close|Lost|\{\w+\}`)
	for _, name := range slices.Concat(Names(Defect), Names(Limit)) {
		entry, _ := Lookup(name)
		for _, lock := range []string{"lock.py", "lock.mjs"} {
			e := entry.For(lock, false)
			if word := goWords.FindString(e.Mistake + e.Repair); word != "" && !slices.Contains(onlyInGo, name) {
				t.Errorf("%s tells %s of %q: %s; %s", name, lock, word, e.Mistake, e.Repair)
			}
		}
	}
}
