package explore

import (
	"slices"
	"testing"
)

// A search keeps what judging needs, which does not grow with the runs.
func TestSightingsThatOthersExplainAreNotKept(t *testing.T) {
	seen := func(defective bool, property string, causes ...string) *sighting {
		s := &sighting{kind: kind{Property: property, Causes: causes}}
		if defective {
			s.Defect = "no-margin"
		}
		return s
	}
	s := newSearch(Search{})
	defer s.close()
	for _, one := range []*sighting{
		seen(false, "overlap", "pause", "toxic"),
		seen(false, "overlap"),                            // explains nothing that a fault does
		seen(false, "overlap", "pause"),                   // explains the first
		seen(false, "overlap", "client.threads", "pause"), // explained
		seen(false, "stuck", "pause", "toxic"),            // another property
		seen(true, "overlap", "crash", "pause"),           // a defect
		seen(false, "overlap", "crash"),                   // does not explain a defect
		seen(false, "overlap", "crash", "delete"),         // explained
	} {
		s.note(one)
	}
	want := []string{"no-margin overlap crash pause", "overlap", "overlap crash", "overlap pause", "stuck pause toxic"}
	if got := sortedKeys(s.seen); !slices.Equal(got, want) {
		t.Errorf("kept %q, want %q", got, want)
	}
}
