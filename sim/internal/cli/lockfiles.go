package cli

import (
	"crypto/sha256"
	"fmt"
	"io"
	"os"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/sim/internal/runner/shard"
	"github.com/lockchaos/simrun/sim/internal/shim"
	"github.com/lockchaos/simrun/sim/internal/strategy"
	"github.com/lockchaos/simrun/sim/internal/strategy/lockspec"
)

// lockFiles holds the text of each lock spec in use, and the description of each adapter in Python,
// Node or Java, by its path. The path is also the lock's name, so replay commands name the file.
type lockFiles map[string]string

func isAdapter(lock string) bool { return history.LanguageOf(lock) != "" }

// lockFileEnv names the variable that passes the nth lock file to child processes. They get the
// text itself, because the file may change during the run.
func lockFileEnv(n int) string { return "SIMRUN_LOCK_FILE_" + strconv.Itoa(n) }

// read registers the lock files and presets in a list of strategies. It prints warnings to w.
func (l lockFiles) read(list string, w io.Writer) error {
	for _, name := range splitPaths(list) {
		if _, known := strategy.Lookup(name); known {
			continue
		}
		src := lockspec.PresetText(name)
		if src == "" && name != strategy.Every {
			if advice := lockAdvice(name); advice != nil {
				return advice
			}
		}
		if lockinfo.IsPath(name) {
			var err error
			if src, err = readLockFile(name, w); err != nil {
				return err
			}
		}
		if src == "" {
			continue
		}
		if err := l.register(name, src); err != nil {
			return usageError{err}
		}
	}
	return nil
}

// readLockFile returns the text of a lock file that passes its dry run.
func readLockFile(path string, w io.Writer) (string, error) {
	if strings.ContainsFunc(path, unicode.IsControl) {
		return "", usagef("-strategy: %q has a control character; rename the file", path)
	}
	if isAdapter(path) {
		described, err := shim.Describe(path, w)
		if err != nil {
			return "", usageError{err}
		}
		return described, nil
	}
	src, err := lockspec.Read(path)
	if err != nil {
		return "", usagef("-strategy: %w", err)
	}
	warnings, err := lockspec.Check(path, src)
	if err != nil {
		return "", usageError{err}
	}
	for _, warning := range warnings {
		fmt.Fprintf(w, "simrun: warning: %v\n", warning)
	}
	return string(src), nil
}

// presets lists the presets whose names no registered lock has taken.
func presets() []lockspec.Preset {
	return slices.DeleteFunc(lockspec.Presets(), func(p lockspec.Preset) bool {
		_, taken := strategy.Lookup(p.Name)
		return taken
	})
}

func presetNames() []string {
	return mapped(presets(), func(p lockspec.Preset) string { return p.Name })
}

// checksums identifies each file's text, so that shards of different locks do not fit together.
func (l lockFiles) checksums() map[string]string {
	sums := map[string]string{}
	for path, src := range l {
		if isAdapter(path) {
			sums[path] = shim.Checksum(src)
		} else {
			sums[path] = fmt.Sprintf("%x", sha256.Sum256([]byte(src)))
		}
	}
	return sums
}

// readOfShard registers the lock files that a shard ran with.
func (l lockFiles) readOfShard(h shard.Header) error {
	if err := l.read(h.Flags["strategy"], io.Discard); err != nil {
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
	parse, register := lockspec.Parse, strategy.RegisterSpec
	if isAdapter(path) {
		parse, register = shim.Parse, strategy.Register
	}
	s, err := parse(path, []byte(src))
	if err != nil {
		return err
	}
	register(s)
	l[path] = src
	return os.Setenv(lockFileEnv(len(l)-1), path+"\n"+src)
}

// forget undoes the registrations, so that a later call of [Main] reads the files again.
func (l lockFiles) forget() {
	for path, src := range l {
		strategy.Unregister(path)
		shim.Close(src)
		delete(l, path)
		_ = os.Unsetenv(lockFileEnv(len(l)))
	}
}
