package cause

import (
	"strings"
	"testing"
	"unicode"
)

// A finding prints these texts after a place, and within a few lines.
func TestTextsOfDefectsAreShortClauses(t *testing.T) {
	for _, name := range Names(Defect) {
		e, _ := Lookup(name)
		for text, most := range map[string]int{e.Mistake: 72, e.Repair: 300} {
			if text == "" || len(text) > most || !unicode.IsLower(rune(text[0])) || strings.HasSuffix(text, ".") {
				t.Errorf("%s: %q must start in lower case, and have no full stop and at most %d characters", name, text, most)
			}
		}
		if strings.Count(e.Repair, ". ") > 1 || strings.Count(e.ForeignRepair, ". ") > 1 {
			t.Errorf("%s: a fix has at most two sentences", name)
		}
	}
}
