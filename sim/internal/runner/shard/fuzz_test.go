package shard

import (
	"bytes"
	"encoding/json"
	"errors"
	"slices"
	"testing"
)

// Whatever a file holds, it is read, torn or foreign; and what is read can be written again.
func FuzzRead(f *testing.F) {
	whole := linesOf(f, Header{Format: format, Verb: "run", Shard: Shard{1, 2}}, "one", map[string]int{"two": 2})
	f.Add(whole)
	f.Add(whole[:len(whole)-3])
	f.Add([]byte(`["00000000",]` + "\n"))
	f.Fuzz(func(t *testing.T, b []byte) {
		lines := []any{nil}
		h, err := read("f", bytes.NewReader(b), func(_ Header, line json.RawMessage) error {
			if json.Valid(line) {
				lines = append(lines, slices.Clone(line))
			}
			return nil
		})
		if errors.Is(err, ErrForeign) {
			return
		}
		if err != nil && !errors.Is(err, ErrTorn) {
			t.Fatalf("an error of no known sort: %v", err)
		}
		lines[0] = h
		if _, err := read("f", bytes.NewReader(linesOf(t, lines...)), func(Header, json.RawMessage) error { return nil }); err != nil {
			t.Errorf("what was written is %v", err)
		}
	})
}

// linesOf returns the lines of a file.
func linesOf(t testing.TB, lines ...any) (b []byte) {
	t.Helper()
	for _, v := range lines {
		var err error
		if b, err = appendLine(b, v); err != nil {
			t.Fatal(err)
		}
	}
	return b
}
