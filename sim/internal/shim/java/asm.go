package java

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
)

// asmRelease is a version of ASM, with which the shim rewrites bytecode.
type asmRelease struct {
	version    string
	newestJava int
	checksum   string // the jar's SHA-256
}

// simrun fetches the first. A user without Maven may have another on the class path.
var asmReleases = []asmRelease{
	{"9.11.1", 28, "ae4e6e10d59d0a1500317764b21881ad883f8550e33c66e6142f7032c6fb566c"},
	{"9.9.1", 26, "6f3828a215c920059a5efa2fb55c233d6c54ec5cadca99ce1b1bdd10077c7ddd"},
}

func (r asmRelease) file() string     { return "asm-" + r.version + ".jar" }
func (r asmRelease) artifact() string { return "org.ow2.asm:asm:" + r.version }

// isIn reports whether a file is the release's jar.
func (r asmRelease) isIn(file string) bool {
	if filepath.Base(file) != r.file() {
		return false
	}
	jar, err := os.ReadFile(file)
	return err == nil && fmt.Sprintf("%x", sha256.Sum256(jar)) == r.checksum
}

// findASM returns a jar of ASM that can read the JDK. It is in the cache or among the files, or else comes through Maven.
func findASM(j jdk, files []string) (string, error) {
	cache, err := cacheDir()
	if err != nil {
		return "", err
	}
	for _, r := range asmReleases {
		candidates := append([]string{filepath.Join(cache, r.file())}, files...)
		if i := slices.IndexFunc(candidates, r.isIn); i >= 0 && j.major <= r.newestJava {
			return candidates[i], nil
		}
	}
	download, err := os.MkdirTemp(cache, "download-")
	if err != nil {
		return "", err
	}
	defer discard(download)
	r := asmReleases[0]
	fresh, cached := filepath.Join(download, r.file()), filepath.Join(cache, r.file())
	err = maven(download, dependencyPlugin+":copy", "-Dartifact="+r.artifact(), "-DoutputDirectory="+download)
	if err == nil && !r.isIn(fresh) {
		err = errors.New("the jar from Maven has another checksum")
	}
	if err != nil {
		return "", fmt.Errorf("simrun needs %s, and could not get it: %w; install Maven, or add %s to the folder %s", r.artifact(), err, r.file(), cache)
	}
	return cached, os.Rename(fresh, cached)
}
