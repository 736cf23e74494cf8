package shard

import (
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestSharesCoverEverythingOnce(t *testing.T) {
	for _, n := range []int{0, 1, 7, 8, 80, 1_000_003, 1_000_000_000} {
		for _, of := range []int{1, 2, 8, 13, most} {
			next, least, largest := 0, n, 0
			for number := 1; number <= of; number++ {
				first, end := Shard{number, of}.Share(n)
				if first != next || end < first {
					t.Fatalf("share %d/%d of %d is %d to %d, want it to begin at %d", number, of, n, first, end, next)
				}
				next, least, largest = end, min(least, end-first), max(largest, end-first)
			}
			if next != n || largest-least > 1 {
				t.Errorf("%d shares of %d end at %d and have between %d and %d", of, n, next, least, largest)
			}
		}
	}
}

func TestParse(t *testing.T) {
	for text, want := range map[string]Shard{
		"1/1": {1, 1}, "3/8": {3, 8}, "8/8": {8, 8},
		"0/8": {}, "9/8": {}, "3": {}, "3/": {}, "/8": {}, "3/8/2": {}, "-1/8": {}, "a/b": {}, "1/100001": {}, "": {},
	} {
		got, err := Parse(text)
		if got != want || (err == nil) == want.Whole() {
			t.Errorf("%q is %v, %v", text, got, err)
		}
	}
}

func TestFromEnvironment(t *testing.T) {
	for _, tt := range []struct {
		index, count string
		want         Shard
		ok           bool
	}{
		{"", "", Shard{}, true},
		{"2", "", Shard{}, true},
		{"", "8", Shard{}, true},
		{"0", "8", Shard{1, 8}, true},
		{"7", "8", Shard{8, 8}, true},
		{"8", "8", Shard{}, false},
		{"x", "8", Shard{}, false},
		{"0", "many", Shard{}, false},
	} {
		got, err := FromEnvironment(func(name string) string {
			return map[string]string{IndexVariable: tt.index, CountVariable: tt.count}[name]
		})
		if got != tt.want || (err == nil) != tt.ok {
			t.Errorf("%q of %q is %v, %v", tt.index, tt.count, got, err)
		}
	}
}

// A kill may leave any part of the last line.
func TestWhatStandsBeforeATornLineIsRead(t *testing.T) {
	path := filepath.Join(t.TempDir(), "f")
	log, err := Write(path, Header{Verb: "run"}, []any{"one"})
	if err != nil {
		t.Fatal(err)
	}
	defer log.Close()
	for _, line := range []string{"two", "three"} {
		if err := log.Add(line); err != nil {
			t.Fatal(err)
		}
	}
	whole, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	header := strings.IndexByte(string(whole), '\n') + 1
	for n := range len(whole) + 1 {
		if err := os.WriteFile(path, whole[:n], 0o600); err != nil {
			t.Fatal(err)
		}
		var got []string
		h, err := Read(path, func(_ Header, line json.RawMessage) error {
			var s string
			err := json.Unmarshal(line, &s)
			got = append(got, s)
			return err
		})
		end := n
		if n < len(whole) && whole[n] == '\n' { // the checksum shows that the line is whole
			end++
		}
		lines := strings.Count(string(whole[:end]), "\n")
		switch {
		case end < header:
			if !errors.Is(err, ErrForeign) {
				t.Fatalf("%d bytes: %v", n, err)
			}
		case h.Verb != "run" || len(got) != lines-1 || (err == nil) != (whole[end-1] == '\n') || err != nil && !errors.Is(err, ErrTorn):
			t.Fatalf("%d bytes: %+v, %q, %v", n, h, got, err)
		}
	}
	damaged := append([]byte{}, whole...)
	damaged[len(damaged)-5] ^= 1
	if err := os.WriteFile(path, damaged, 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := Read(path, func(Header, json.RawMessage) error { return nil }); !errors.Is(err, ErrTorn) {
		t.Errorf("a damaged letter: %v", err)
	}
}

func TestOnlyAllShardsOfOneRunAreComplete(t *testing.T) {
	part := func(number int, change func(*Header)) Part {
		h := Header{Verb: "run", Shard: Shard{number, 3}, Simrun: "1.0.0", Flags: map[string]string{"seeds": "80"}, Plan: json.RawMessage("80")}
		change(&h)
		return Part{Path: string(rune('a' + number - 1)), Header: h}
	}
	same := func(*Header) {}
	older := func(h *Header) { h.Simrun = "0.9.0" }
	for _, tt := range []struct {
		name  string
		parts []Part
		want  string // "": complete
	}{
		{"all, in any order", []Part{part(3, same), part(1, same), part(2, same)}, ""},
		{"all of an older version", []Part{part(1, older), part(2, older), part(3, older)}, ""},
		{"one of an older version", []Part{part(1, older), part(2, same)}, "shard 1/3 (a) was made by version 0.9.0, and this is 1.0.0: use the same for all"},
		{"none", nil, "there is no shard"},
		{"one of three", []Part{part(2, same)}, "2 shards missing: 1/3, 3/3"},
		{"double", []Part{part(1, same), part(2, same), part(2, same)}, "shard 2/3 is there twice: b and b; leave one of them out"},
		{"another version", []Part{part(1, same), part(2, func(h *Header) { h.Simrun = "1.1.0" })}, "shard 2/3 (b) was made by version 1.1.0, and this is 1.0.0: use the same for all"},
		{"another build", []Part{part(1, func(h *Header) { h.Program = "f00" })}, "shard 1/3 (a) was made by another build of 1.0.0: use the same for all"},
		{"another verb", []Part{part(1, same), part(2, func(h *Header) { h.Verb = "explore" })}, "shard 2/3 (b) is of explore, and shard 1/3 (a) of run"},
		{"another division", []Part{part(1, same), part(2, func(h *Header) { h.Shard.Of = 4 })}, "shard 2/4 (b) and shard 1/3 (a) are of runs that were divided in different ways"},
		{"another flag", []Part{part(1, same), part(2, func(h *Header) { h.Flags, h.Plan = nil, json.RawMessage("100") })}, "shard 2/3 (b) was run with no -seeds, and shard 1/3 (a) with -seeds 80"},
		{"another file", []Part{part(1, same), part(2, func(h *Header) { h.Plan = json.RawMessage("100") })}, "shard 2/3 (b) was run with other files than shard 1/3 (a)"},
		{"flags that do not matter", []Part{part(1, same), part(2, func(h *Header) { h.Flags = map[string]string{"seeds": "0080"} }), part(3, same)}, ""},
	} {
		t.Run(tt.name, func(t *testing.T) {
			got := ""
			if err := Complete(tt.parts, Header{Simrun: "1.0.0"}); err != nil {
				got = err.Error()
			}
			if got != tt.want {
				t.Errorf("got  %s\nwant %s", got, tt.want)
			}
		})
	}
}

func TestSetAside(t *testing.T) {
	own := Header{Format: format, Simrun: "v2", Program: "a"}
	for name, c := range map[string]struct {
		firstLine any
		madeBy    string
	}{
		"this program":  {own, ""},
		"older version": {Header{Format: 3, Simrun: "v1"}, "version v1"},
		"newer format":  {Header{Format: format + 1, Simrun: "v3"}, "version v3"},
		"another build": {Header{Format: format, Simrun: "v2", Program: "b"}, "another build of version v2"},
		"no shard":      {"a user's notes", ""},
	} {
		t.Run(name, func(t *testing.T) {
			path := filepath.Join(t.TempDir(), "pairs")
			line, err := appendLine(nil, c.firstLine)
			if err := errors.Join(err, os.WriteFile(path, line, 0o644)); err != nil {
				t.Fatal(err)
			}
			if got, err := SetAside(path, path+".old", own); got != c.madeBy || err != nil {
				t.Errorf("made by %q, %v, want %q", got, err, c.madeBy)
			}
			if c.madeBy != "" {
				path += ".old"
			}
			if kept, err := os.ReadFile(path); string(kept) != string(line) {
				t.Errorf("%s has %q, %v, want %q", path, kept, err, line)
			}
		})
	}
}

func TestAnOlderFormatIsAnotherVersion(t *testing.T) {
	own := Header{Simrun: "(devel)", Program: "new"}
	for stored, merges := range map[int]bool{format - 1: true, format: false} {
		part := Part{Header: Header{Format: stored, Simrun: "(devel)", Program: "old", Shard: Shard{1, 1}}}
		if err := Complete([]Part{part}, own); (err == nil) != merges {
			t.Errorf("format %d of another build: %v", stored, err)
		}
	}
}
