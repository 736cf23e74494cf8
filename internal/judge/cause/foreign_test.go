package cause

import (
	"regexp"
	"slices"
	"testing"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

// onlyInGo are the defects that need a goroutine, or a context that outlives a call.
var onlyInGo = []string{"busy-loop", "goroutine-leak", "renewal-under-acquire-context"}

func TestAdviceHasNoWordsOfAnotherLanguage(t *testing.T) {
	const (
		ofGo      = `context|goroutine|a channel|go-redis|\bGo\b|panic|defer|sync\.|Env\.|Methods|Keeps|Close|Lost|\{[a-z ]+\}`
		ofPython  = `|Event|socket_|register_script`
		ofNode    = `|AbortSignal|promise|ioredis`
		ofJava    = `|volatile|executor|Jedis|Spring|System\.`
		ofAdapter = `|adapter|option`
		ofWorker  = `|worker`
	)
	for _, c := range []struct{ lock, worker, others string }{
		{"lock.py", "", ofNode + ofJava + ofWorker},
		{"lock.mjs", "", ofPython + ofJava + ofWorker},
		{"Lock.java", "", ofPython + ofNode + ofWorker},
		{"worker", "python3 worker.py", ofNode + ofJava + ofAdapter},
		{"worker", "node worker.cjs", ofPython + ofJava + ofAdapter},
		{"token", "java Worker", ofPython + ofNode + ofAdapter},
		{"worker", "./worker", ofPython + ofNode + ofJava + ofAdapter},
	} {
		wrong := regexp.MustCompile(ofGo + c.others)
		for _, name := range slices.Concat(Names(Defect), Names(Limit)) {
			entry, _ := Lookup(name)
			form := rule.FormOf(c.lock, c.worker)
			said := entry.MistakeIn(form) + "; " + entry.Fix.For(form).String()
			if word := wrong.FindString(said); word != "" && !slices.Contains(onlyInGo, name) {
				t.Errorf("%s tells %s %s of %q: %s", name, c.lock, c.worker, word, said)
			}
		}
	}
}

func TestAdviceForPythonFitsWhatRan(t *testing.T) {
	for wrong, uncancelled := range map[string][]string{
		`Event|lost\(\)|thread|also compare the clock`: {history.InRelease},
		`task|asyncio`: {history.InAcquire, history.InRelease},
	} {
		form, words := rule.FormOf("lock.py", "").With(&history.Traits{Uncancelled: uncancelled}), regexp.MustCompile(wrong+`|\{[a-z ]+\}`)
		for _, entry := range Catalogue {
			fixes := []rule.Fix{entry.Fix}
			for _, r := range entry.Rules {
				if r.Fix != nil {
					fixes = append(fixes, *r.Fix)
				}
			}
			for _, fix := range fixes {
				if said := fix.For(form).String(); words.MatchString(said) {
					t.Errorf("%s speaks of %q to %+v: %s", entry.Name, words.FindString(said), form, said)
				}
			}
		}
	}
}
