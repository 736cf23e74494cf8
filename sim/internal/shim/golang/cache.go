package golang

import (
	"crypto/sha256"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"
)

// maxCache bounds the machine code on the disk. Each edit of a test adds a program of 50 to 200 MB.
const maxCache = 1 << 30

// CacheFor returns the folder for the machine code of a result of [Build], and removes the oldest other ones.
func CacheFor(binary []byte) (string, error) {
	root, err := os.UserCacheDir()
	if err != nil {
		return "", err
	}
	root = filepath.Join(root, "simrun", "go")
	dir := filepath.Join(root, fmt.Sprintf("%.12x", sha256.Sum256(binary)))
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return "", err
	}
	err = os.Chtimes(dir, time.Time{}, time.Now())
	trim(root, maxCache)
	return dir, err
}

// trim keeps the newest folder, and as many older ones as fit. Another test may trim at once, so it ignores errors.
func trim(root string, limit int64) {
	entries, _ := os.ReadDir(root)
	var folders []fs.FileInfo
	for _, e := range entries {
		if info, err := e.Info(); err == nil {
			folders = append(folders, info)
		}
	}
	slices.SortFunc(folders, func(a, b fs.FileInfo) int { return b.ModTime().Compare(a.ModTime()) })
	for i, folder := range folders {
		dir := filepath.Join(root, folder.Name())
		if limit -= sizeOf(dir); limit < 0 && i > 0 {
			_ = os.RemoveAll(dir)
		}
	}
}

func sizeOf(dir string) (size int64) {
	_ = filepath.Walk(dir, func(_ string, info fs.FileInfo, err error) error {
		if err == nil && !info.IsDir() {
			size += info.Size()
		}
		return nil
	})
	return size
}
