package history

import (
	"fmt"
	"regexp"
	"testing"
)

func TestOtherLanguagesGetNoTermOfGo(t *testing.T) {
	ofGo := regexp.MustCompile(`Env\.|Strategy\.|context|Acquire`)
	for lock, isGo := range map[string]bool{"mine": true, "lock.yaml": true, "adapter.py": false, "adapter.mjs": false, "Lock.java": false} {
		terms := (&Header{Strategy: lock}).Terms()
		all := fmt.Sprintln(terms, terms.Method("Acquire"), terms.ContextOf("Acquire"))
		if ofGo.MatchString(all) != isGo {
			t.Errorf("%s: %s", lock, all)
		}
	}
}

func TestLanguageOfWorker(t *testing.T) {
	for command, want := range map[string]Language{
		"java -cp worker/target/* Worker": Java, "env A=1 /opt/jdk/bin/java -jar w.jar": Java,
		".venv/bin/python3.12 -m worker": Python, "./worker.py": Python, "npx tsx worker.ts": Node, "node w": Node,
		"ruby worker.rb": Other, "./javalike": Other,
	} {
		if got := LanguageOfWorker(command); got != want {
			t.Errorf("%s is in %s, want %s", command, got, want)
		}
	}
}
