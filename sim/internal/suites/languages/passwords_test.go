package languages

import (
	"bytes"
	"io/fs"
	"os"
	"path/filepath"
	"testing"
)

func TestNoResultFileHasThePasswordOfAURL(t *testing.T) {
	t.Parallel()
	eachStatement(t, []statement{
		{".py", `if client.exists("lock:item"): raise RuntimeError("taken on redis://:swordfish@cache")`, ""},
		{".py", `if client.exists("lock:item"): sys.exit("taken on redis://:swordfish@cache")`, ""},
		{".cjs", `setTimeout(() => { throw new RangeError("redis://:swordfish@cache") })`, ""},
	}, func(t *testing.T, s statement) {
		out := t.TempDir()
		printed, _ := call(t, t.TempDir(), "expiry", "-strategy", s.adapter(t), "-seed", "1", "-no-png", "-out", out)
		masked := 0
		err := filepath.WalkDir(out, func(path string, entry fs.DirEntry, err error) error {
			if err != nil || entry.IsDir() {
				return err
			}
			stored, err := os.ReadFile(path)
			if bytes.Contains(stored, []byte("swordfish")) {
				t.Errorf("%s has the password", path)
			}
			masked += bytes.Count(stored, []byte("xxxxx@cache"))
			return err
		})
		if err != nil || masked == 0 {
			t.Errorf("no file has the masked URL (%v):\n%s", err, printed)
		}
	})
}
