package shim

import (
	"cmp"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/lockchaos/simrun/internal/base/host"
	"github.com/lockchaos/simrun/internal/base/proc"
	"github.com/lockchaos/simrun/internal/base/realfiles"
	"github.com/lockchaos/simrun/sim/internal/shim/wire"
)

// This file answers a shim that asks whether its code may change a real file.

// Files is what all processes of a test must know about the real files.
type Files struct {
	Began time.Time // the start of the test
	Temp  string    // the temporary folder of the first trial; empty once it is gone
}

// temp returns the temporary folder for a process that is started from here, or "".
func (f Files) temp() string { return cmp.Or(proc.OwnTempFolder(), f.Temp) }

// guard allows both temporary folders, because some file systems do not know when a file was made. Python's
// processes are forks of the first trial's interpreter, and keep its folder.
func (f Files) guard(allowed []string) realfiles.Guard {
	return realfiles.Guard{Began: f.Began, Allowed: slices.Concat(allowed, allAbsolute([]string{f.Temp, f.temp()}))}
}

// newFiles makes the temporary folder of the first trial.
func newFiles(began time.Time) (_ Files, remove func(), err error) {
	reaper, err := proc.StartReaper()
	if err != nil {
		return Files{}, nil, err
	}
	temp, err := proc.NewTempFolder(reaper)
	if err != nil {
		_ = reaper.Close() // it has no duty
		return Files{}, nil, err
	}
	return Files{began, temp.Path}, func() {
		temp.Remove()
		_ = reaper.Close() // a failure only leaves a temporary folder
	}, nil
}

// absolute puts the working folder before a relative path. It keeps each "..", which may follow a symbolic link.
func absolute(path string) string {
	if filepath.IsAbs(path) {
		return path
	}
	dir, _ := os.Getwd() // without it, no relative path exists
	return dir + string(filepath.Separator) + path
}

func allAbsolute(paths []string) (all []string) {
	for _, path := range paths {
		if path != "" { // as from a variable that is not set; it must not allow the working folder
			all = append(all, absolute(path))
		}
	}
	return all
}

// changeOf reports whether an operation can destroy a file, and how.
func changeOf(op wire.FileOperation) (_ realfiles.Change, destroys bool) {
	c := realfiles.Change{Action: realfiles.Overwrite, Path: absolute(string(op.Path))}
	switch op.Do {
	case wire.FileOpen:
		return c, realfiles.Destroys(op.Flags)
	case wire.FileWrite: // if its opening has emptied the file, nothing is left to lose
		return c, realfiles.Destroys(op.Flags) && op.Flags&os.O_TRUNC == 0
	}
	c.Action = realfiles.Action(op.Do)
	return c, true
}

// allowsFile is the [wire.FileGuard] of the process. It notes the first operation of a step that it denies.
func (p *process) allowsFile(op wire.FileOperation, stack func() string) bool {
	change, destroys := changeOf(op)
	if !destroys || !p.files.Refuses(change) {
		return true
	}
	if p.justDenied == "" {
		setting := p.settingName("AllowFiles", "allow", "files")
		p.justDenied = placed(change.Reason("", setting), stack())
	}
	return false
}

// allowsNoFile is the guard of a step in which only a finalizer could run.
func allowsNoFile(wire.FileOperation, func() string) bool { return false }

// settingName names a field of a Go lock's Strategy, or else the option that has these words.
func (p *process) settingName(field, first, second string) string {
	if p.isGo() {
		return "Strategy." + field
	}
	return "the option " + p.link.in.language.spell(first, second)
}

// endIfDenied ends the run as unknown if the step has tried to destroy a file, whatever the lock has made of the
// error. A process of the first trial goes on, because it may still have to send the adapter's options.
func (p *process) endIfDenied() {
	reason := p.justDenied
	if p.justDenied = ""; reason == "" {
		return
	}
	if dry, isTrial := p.host.(*dryHost); isTrial {
		dry.denied.CompareAndSwap(nil, &reason)
	} else {
		p.abandonFor(host.AbandonedError{Reason: reason, IsDenial: true})
	}
}
