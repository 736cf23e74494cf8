package text

import "testing"

func TestMaskPasswords(t *testing.T) {
	for given, want := range map[string]string{
		"no lock on redis://:secret@cache:6379/0":     "no lock on redis://:xxxxx@cache:6379/0",
		"rediss://me@shop:p@ss/w:rd@cache":            "rediss://me@shop:xxxxx@cache",
		`["redis://a:one@x","postgres://b:two@y"]`:    `["redis://a:xxxxx@x","postgres://b:xxxxx@y"]`,
		"redis://cache:6379 is down; ask ops@shop":    "redis://cache:6379 is down; ask ops@shop",
		"file:///app/node_modules/@redis/client.js:3": "file:///app/node_modules/@redis/client.js:3",
	} {
		if got := MaskPasswords(given); got != want {
			t.Errorf("MaskPasswords(%q) = %q, want %q", given, got, want)
		}
	}
}
