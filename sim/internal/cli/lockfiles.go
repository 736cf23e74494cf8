package cli

import (
	"crypto/sha256"
	"fmt"
	"os"
	"strconv"
	"strings"
	"unicode"

	"github.com/lockchaos/simrun/internal/strategy"
	"github.com/lockchaos/simrun/internal/strategy/lockfile"
	"github.com/lockchaos/simrun/sim/internal/runner/shard"
)

// lockFiles holds the text of each lock file in use, by its path. The path is also the lock's name,
// so replay commands name the file.
type lockFiles map[string]string

// lockFileEnv names the variable that passes the nth lock file to child processes. They get the
// text itself, because the file may change during the run.
func lockFileEnv(n int) string { return "SIMRUN_LOCK_FILE_" + strconv.Itoa(n) }

// read registers the lock files in a list of strategies.
func (l lockFiles) read(list string) error {
	for _, path := range splitList(list) {
		if _, known := strategy.Lookup(path); known || !lockfile.IsPath(path) {
			continue
		}
		if strings.ContainsFunc(path, unicode.IsControl) {
			return usagef("-strategy: %q has a control character; rename the file", path)
		}
		src, err := lockfile.Read(path)
		if err != nil {
			return usagef("-strategy: %w", err)
		}
		if err := l.register(path, string(src)); err != nil {
			return usageError{err}
		}
	}
	return nil
}

// checksums identifies each file's text, so that shards of different locks do not fit together.
func (l lockFiles) checksums() map[string]string {
	sums := map[string]string{}
	for path, src := range l {
		sums[path] = fmt.Sprintf("%x", sha256.Sum256([]byte(src)))
	}
	return sums
}

// readOfShard registers the lock files that a shard ran with.
func (l lockFiles) readOfShard(h shard.Header) error {
	if err := l.read(h.Flags["strategy"]); err != nil {
		return err
	}
	for path, sum := range l.checksums() {
		if h.Locks[path] != sum {
			return usagef("merge: %s has changed since the shards ran; restore the file", path)
		}
	}
	return nil
}

// inherit registers the lock files of the parent process.
func (l lockFiles) inherit() error {
	for {
		path, src, ok := strings.Cut(os.Getenv(lockFileEnv(len(l))), "\n")
		if _, known := strategy.Lookup(path); !ok || known {
			return nil
		}
		if err := l.register(path, src); err != nil {
			return err
		}
	}
}

func (l lockFiles) register(path, src string) error {
	s, err := lockfile.Parse(path, []byte(src))
	if err != nil {
		return err
	}
	strategy.Register(s)
	l[path] = src
	return os.Setenv(lockFileEnv(len(l)-1), path+"\n"+src)
}

// forget undoes the registrations, so that a later call of [Main] reads the files again.
func (l lockFiles) forget() {
	for path := range l {
		strategy.Unregister(path)
		delete(l, path)
		_ = os.Unsetenv(lockFileEnv(len(l)))
	}
}
