package examples

import (
	"io/fs"
	"regexp"
	"testing"
)

// Otherwise the right use of a library fails its first test.
func TestEachAdapterAcceptsTheFlawsOfLibraries(t *testing.T) {
	accepts := regexp.MustCompile(`options.*accept.*"library"`)
	adapters, _ := fs.Glob(Starters, "testing/*/[lL]ock.*")
	if len(adapters) == 0 {
		t.Fatal("no adapter is embedded")
	}
	for _, file := range adapters {
		if source, _ := Starters.ReadFile(file); !accepts.Match(source) {
			t.Errorf("%s does not accept library", file)
		}
	}
}
