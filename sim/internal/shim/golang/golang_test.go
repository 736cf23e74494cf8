package golang

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// emptyProgram has one function, and none that is redirected.
const emptyProgram = header + "\x06\x01\x00" + "\x07\x01\x00" + "\x0a\x04\x01\x02\x00\x0b" + "\x0b\x01\x00"

func TestAMissingHookIsNamed(t *testing.T) {
	if _, err := patch([]byte(emptyProgram), nil); err == nil || !strings.Contains(err.Error(), redirections[0].original) {
		t.Errorf("got %v", err)
	}
}

func FuzzParseModule(f *testing.F) {
	f.Add([]byte(emptyProgram))
	f.Fuzz(func(t *testing.T, file []byte) {
		if m, err := parseModule(file); err == nil {
			if _, err := parseModule(m.encode()); err != nil {
				t.Error(err)
			}
		}
	})
}

func TestTheCacheKeepsItsNewestPrograms(t *testing.T) {
	for limit, want := range map[int64]string{5: "c", 25: "bc", 30: "abc"} {
		root := t.TempDir()
		for i, name := range []string{"a", "b", "c"} {
			os.Mkdir(filepath.Join(root, name), 0o700)
			os.WriteFile(filepath.Join(root, name, "code"), make([]byte, 10), 0o600)
			os.Chtimes(filepath.Join(root, name), time.Time{}, time.Unix(int64(1+i), 0))
		}
		trim(root, limit)
		left, _ := os.ReadDir(root)
		got := ""
		for _, e := range left {
			got += e.Name()
		}
		if got != want {
			t.Errorf("within %d bytes, %q is left; want %q", limit, got, want)
		}
	}
}
