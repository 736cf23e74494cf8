// Package shim runs a Python, Node or Java lock in virtual time. docs/python-node-java.md describes the
// adapter, which is the user's file that builds the lock.
//
// README.md describes the contract between simrun and the shims.
//
// Goals: unmodified libraries; exact replays; no real server is reached. What is not simulated works or fails
// as on a machine without a network, and makes a run unknown only if it may have changed what the lock did.
// Non-goals: a sandbox for hostile code, and races between two statements of a thread.
package shim

import (
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"sync"

	"github.com/lockchaos/simrun/internal/base/host"
	"github.com/lockchaos/simrun/internal/base/secret"
	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/sim/internal/strategy"
)

// description is what a process must know to use an adapter without loading it first.
type description struct {
	File     string // absolute
	Checksum string // of the file, so that shards of different adapters do not fit together
	Options  options
	Files    Files

	// Sources are the files outside of installed packages that the dry run has loaded. Only Python and Node list them.
	Sources []string
	// Dispensable are the refused operations without which the lock has worked in the dry run.
	Dispensable []string
	// Denied says why the dry run was kept from a real file, or is empty. It makes each run unknown at once.
	Denied string
	// OwnClient is as in [GoTrial].
	OwnClient bool `json:"-"`
	// Control is the inherited socket of an interpreter that forks, or 0.
	Control int
	// Prepared is as in [interpreter].
	Prepared []string
}

// endings has the function that [Close] calls, by description.
var endings sync.Map

// Describe loads an adapter and tries its lock once, to find mistakes before any run. It returns the
// text that [Parse] needs, and writes warnings to w. Call [Close] when the adapter is no longer needed.
func Describe(path string, w io.Writer) (string, error) {
	file, err := filepath.Abs(path)
	if err != nil {
		return "", err
	}
	d := description{File: file}
	if d.Checksum, err = checksum(file); err != nil {
		return "", err
	}
	var removeTemp func()
	if d.Files, removeTemp, err = newFiles(); err != nil {
		return "", err
	}
	in := newInterpreter(history.LanguageOf(path), file, d.Files)
	end := func() {
		if d.Control > 0 {
			inheritedSocket(d.Control).close()
		}
		in.close()
		_ = os.RemoveAll(in.scratch) // it is only temporary
		removeTemp()
	}
	if err := d.complete(in, w); err != nil {
		end()
		message := withRemedy(text.OneLine(secret.Mask(err.Error())))
		if !strings.HasPrefix(message, filepath.Clean(path)+":") { // it may have the line already
			message = path + ": " + message
		}
		return "", errors.New(message)
	}
	described, err := json.Marshal(d)
	endings.Store(string(described), end)
	return string(described), err
}

// complete fills in what only the adapter knows. It leaves an interpreter that forks running.
func (d *description) complete(in *interpreter, w io.Writer) error {
	if err := in.prepare(); err != nil {
		return err
	}
	warning, err := dryRun(in, d)
	d.Prepared, d.Files = in.prepared, in.files
	for _, warning := range append(d.Options.warnings, warning) {
		if warning != "" {
			fmt.Fprintf(w, "simrun: warning: %s\n", warning)
		}
	}
	if err != nil {
		return err
	}
	if !in.language.forks {
		in.close()
		return nil
	}
	d.Control, err = in.control.fd.inheritable()
	return err
}

// Close ends the interpreter and removes the files that [Describe] has left.
func Close(described string) {
	if end, ok := endings.LoadAndDelete(described); ok {
		end.(func())()
	}
}

func checksum(file string) (string, error) {
	f, err := os.Open(file)
	if err != nil {
		return "", err
	}
	defer f.Close()
	const enough = 16 << 20 // the path may name a device
	source, err := io.ReadAll(io.LimitReader(f, enough))
	if isUTF16(source) {
		return "", fmt.Errorf("%s is in UTF-16; %s", filepath.Base(file), saveAsUTF8)
	}
	return fmt.Sprintf("%x", sha256.Sum256(source)), err
}

// Checksum returns the checksum of the adapter that a result of [Describe] is about.
func Checksum(described string) string {
	var d description
	_ = json.Unmarshal([]byte(described), &d) // Parse has accepted it
	return d.Checksum
}

// Sources returns the project's files that the adapter of a result of [Describe] has loaded.
func Sources(described string) []string {
	var d description
	_ = json.Unmarshal([]byte(described), &d) // Describe has written it
	return d.Sources
}

// Parse makes a strategy from a result of [Describe]. An interpreter that cannot fork starts with the first
// lock, and ends with this process.
func Parse(name string, described []byte) (strategy.Strategy, error) {
	var d description
	if err := json.Unmarshal(described, &d); err != nil {
		return strategy.Strategy{}, fmt.Errorf("%s: %w", name, err)
	}
	o, in := d.Options, newInterpreter(history.LanguageOf(name), d.File, d.Files)
	if in.prepared = d.Prepared; d.Control > 0 {
		in.control = inheritedSocket(d.Control)
	}
	s := strategy.Strategy{
		Name: name, Summary: "your lock in " + string(in.language.name), Accept: o.Accept,
		Lease: o.Lease, Quorum: o.Quorum, Permits: o.Permits, BySections: o.BySections, SilentRelease: o.SilentRelease, Claim: o.Claim,
		Keeps: keyNames(o.Keeps), MaxHold: o.MaxHold, MaxWork: o.MaxWork, Thresholds: strategy.Thresholds(o.Thresholds),
		New: func(e strategy.Env) (lock.Locker, error) {
			if e.Host == nil {
				return nil, host.AbandonedError{Reason: name + " runs only in virtual time; for live mode, write a worker"}
			}
			p, err := processOf(in, e, &d)
			if err != nil {
				return nil, err
			}
			return newLocker(p, e, o)
		},
	}
	if len(o.Watches) > 0 {
		s.Watches = keyNames(o.Watches)
	}
	return s, nil
}

// keyNames returns the function that puts the lock's key in the place of KEY.
func keyNames(patterns []string) func(key string) []string {
	return func(key string) (names []string) {
		for _, p := range patterns {
			names = append(names, strings.ReplaceAll(p, "KEY", key))
		}
		return names
	}
}
