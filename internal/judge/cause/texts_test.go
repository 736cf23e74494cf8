package cause

import (
	"strings"
	"testing"
	"unicode"

	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

// A finding prints these texts after a place or a label, and within a few lines.
func TestTextsOfDefectsAreShortClauses(t *testing.T) {
	const mostSteps = 4
	for _, name := range Names(Defect) {
		e, _ := Lookup(name)
		fix := e.Fix.For(rule.Form{})
		limits := map[string]int{e.Mistake: 72, fix.Summary: 80}
		for _, step := range fix.Steps {
			limits[step] = 180
		}
		for text, most := range limits {
			if text == "" || len(text) > most || !unicode.IsLower(rune(text[0])) || strings.HasSuffix(text, ".") {
				t.Errorf("%s: %q must start in lower case, and have no full stop and at most %d characters", name, text, most)
			}
		}
		if len(fix.Steps) > mostSteps {
			t.Errorf("%s: a fix has at most %d steps", name, mostSteps)
		}
	}
}
