package live

import (
	"slices"
	"testing"
)

func TestOnlyNamesWithTheRunsPrefixAreKnown(t *testing.T) {
	var known knownKeys
	known.add("simrun:1:", []string{"return 1", "2", "{simrun:1:lock}:queue", "cart:42", "simrun:1:lock", "simrun:2:lock"})
	known.add("simrun:1:", []string{"simrun:1:lock"})
	if got, want := known.list(), []string{"simrun:1:lock", "{simrun:1:lock}:queue"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
