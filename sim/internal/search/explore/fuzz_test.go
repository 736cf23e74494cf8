package explore

import (
	"testing"

	"github.com/lockchaos/simrun/scenarios"
)

// A search varies the scenarios that people have put into a corpus, however these are written.
func FuzzCorpus(f *testing.F) {
	for _, s := range scenarios.Builtin() {
		f.Add([]byte(scenarios.Format(s)))
	}
	f.Fuzz(func(t *testing.T, src []byte) {
		want, err := scenarios.Parse("f.yaml", src)
		if err != nil {
			return
		}
		read, err := scenarios.ReadDraft("f.yaml", src)
		if err != nil {
			t.Fatal(err)
		}
		got, err := scenarios.Parse("f.yaml", read.YAML())
		if err != nil {
			t.Fatalf("%v\n%s", err, read.YAML())
		}
		if got, want := scenarios.Format(got), scenarios.Format(want); got != want {
			t.Errorf("read as\n%s\nwant\n%s", got, want)
		}
	})
}
