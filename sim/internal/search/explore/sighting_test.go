package explore

import (
	"slices"
	"testing"
)

// A search keeps what judging needs, which does not grow with the runs.
func TestSightingsThatOthersExplainAreNotKept(t *testing.T) {
	seen := func(differs bool, property string, causes ...string) *sighting {
		s := &sighting{kind: kind{property, causes}}
		if differs {
			s.Differs = &s.First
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
		seen(true, "overlap", "crash", "pause"),           // the reference lock avoids it
		seen(false, "overlap", "crash"),                   // does not explain what the reference lock avoids
		seen(false, "overlap", "crash", "delete"),         // explained
	} {
		s.note(one)
	}
	want := []string{"overlap", "overlap crash", "overlap crash pause", "overlap pause", "stuck pause toxic"}
	if got := sortedKeys(s.seen); !slices.Equal(got, want) {
		t.Errorf("kept %q, want %q", got, want)
	}
}
