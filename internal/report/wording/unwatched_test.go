package wording

import "testing"

func TestWatchesIsInTheLanguageOfTheLock(t *testing.T) {
	for lock, want := range map[string]string{
		"mine":      `Watches: func(key string) []string { return []string{"{" + key + "}:a", "b"} }`,
		"lock.py":   `"watches": ["{KEY}:a", "b"]`,
		"lock.mjs":  `watches: ["{KEY}:a", "b"]`,
		"Lock.java": `"watches", java.util.List.of("{KEY}:a", "b")`,
	} {
		if got := formOf(lock, false).watchesSetting([]string{"{<key>}:a", "b"}); got != want {
			t.Errorf("%s: got %s, want %s", lock, got, want)
		}
	}
	if got := pythonAdapter.watchesSetting([]string{"LOCK_KEY", "b"}); got != "" {
		t.Errorf("%s would watch another key", got)
	}
}
