package history

import (
	"fmt"
	"regexp"
	"testing"
)

func TestOtherLanguagesGetNoTermOfGo(t *testing.T) {
	ofGo := regexp.MustCompile(`Env\.|Strategy\.|context|Acquire`)
	for lock, isGo := range map[string]bool{"mine": true, "lock.yaml": true, "adapter.py": false, "adapter.mjs": false} {
		terms := (&Header{Strategy: lock}).Terms()
		all := fmt.Sprintln(terms, terms.Method("Acquire"), terms.ContextOf("Acquire"))
		if ofGo.MatchString(all) != isGo {
			t.Errorf("%s: %s", lock, all)
		}
	}
}
