package text

import (
	"os"
	"path/filepath"
)

// SamePath reports whether a and b are spellings of one path, such as lock.yaml and ./lock.yaml.
func SamePath(a, b string) bool {
	switch {
	case filepath.Base(a) != filepath.Base(b):
		return false
	case filepath.Clean(a) == filepath.Clean(b):
		return true
	}
	folderA, errA := os.Stat(filepath.Dir(a))
	folderB, errB := os.Stat(filepath.Dir(b))
	return errA == nil && errB == nil && os.SameFile(folderA, folderB)
}
