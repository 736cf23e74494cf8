package main

import (
	"archive/tar"
	"archive/zip"
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"time"
)

// archive holds the content of files by their paths in it.
type archive map[string][]byte

// modified is fixed, so that the same program gives the same checksum in a project's lock file.
var modified = time.Date(2000, time.January, 1, 0, 0, 0, 0, time.UTC)

// collect reads the files that match each pattern into its folder of a new archive.
func collect(folders map[string]string) (_ archive, err error) {
	a := archive{}
	for pattern, folder := range folders {
		files, _ := filepath.Glob(pattern) // a bad pattern matches nothing
		if len(files) == 0 {
			return nil, fmt.Errorf("no file matches %s; run this in the root of the checkout", pattern)
		}
		for _, file := range files {
			if a[folder+filepath.Base(file)], err = os.ReadFile(file); err != nil {
				return nil, err
			}
		}
	}
	return a, nil
}

func (a archive) names() []string { return slices.Sorted(maps.Keys(a)) }

func (a archive) mode(name string) os.FileMode {
	if path.Base(name) == "simrun" || bytes.HasPrefix(a[name], []byte("#!")) {
		return 0o755
	}
	return 0o644
}

func (a archive) writeZip(file string) error {
	var packed bytes.Buffer
	w := zip.NewWriter(&packed)
	for _, name := range a.names() {
		header := &zip.FileHeader{Name: name, Method: zip.Deflate, Modified: modified}
		header.SetMode(a.mode(name))
		entry, err := w.CreateHeader(header)
		if err == nil {
			_, err = entry.Write(a[name])
		}
		if err != nil {
			return err
		}
	}
	return errors.Join(w.Close(), os.WriteFile(file, packed.Bytes(), 0o666))
}

func (a archive) writeTar(file string) error {
	var packed bytes.Buffer
	compressed := gzip.NewWriter(&packed)
	w := tar.NewWriter(compressed)
	for _, name := range a.names() {
		err := w.WriteHeader(&tar.Header{Name: name, Size: int64(len(a[name])), Mode: int64(a.mode(name)), ModTime: modified})
		if err == nil {
			_, err = w.Write(a[name])
		}
		if err != nil {
			return err
		}
	}
	return errors.Join(w.Close(), compressed.Close(), os.WriteFile(file, packed.Bytes(), 0o666))
}
