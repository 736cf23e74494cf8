package shim

import (
	"cmp"
	"os"
	"path/filepath"
	"slices"

	"github.com/lockchaos/simrun/internal/base/host"
	"github.com/lockchaos/simrun/internal/base/proc"
	"github.com/lockchaos/simrun/internal/base/realfiles"
	"github.com/lockchaos/simrun/sim/internal/shim/wire"
)

// This file answers a shim that asks whether its code may change a real file.

// Files is what all processes of a test must know about the real files.
type Files struct {
	realfiles.Guard        // without the temporary folders
	Temp            string // that of the first trial; empty once it is gone

	isFirstLoad bool // anything may change, and the guard learns of the logs
}

// temp returns the temporary folder for a process that is started from here, or "".
func (f Files) temp() string { return cmp.Or(proc.OwnTempFolder(), f.Temp) }

// guard allows both temporary folders. Python's processes are forks of the first trial's interpreter, and keep its folder.
func (f Files) guard() realfiles.Guard {
	return realfiles.Guard{Allowed: slices.Concat(f.Allowed, allAbsolute([]string{f.Temp, f.temp()})), Logs: f.Logs}
}

// newFiles makes the temporary folder of the first trial.
func newFiles() (_ Files, remove func(), err error) {
	reaper, err := proc.StartReaper()
	if err != nil {
		return Files{}, nil, err
	}
	temp, err := proc.NewTempFolder(reaper)
	if err != nil {
		_ = reaper.Close() // it has no duty
		return Files{}, nil, err
	}
	return Files{Temp: temp.Path}, func() {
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

func changeOf(op wire.FileOperation) realfiles.Change {
	c := realfiles.Change{Action: realfiles.Action(op.Do), Path: absolute(string(op.Path))}
	if op.Do == wire.FileOpen {
		c.Action = realfiles.Opening(op.Flags)
	}
	return c
}

// allowsFile is the [wire.FileGuard] of the process. It notes the first operation of a step that it denies. The caller
// has the interpreter's turn.
func (p *process) allowsFile(op wire.FileOperation, stack func() string) bool {
	files, change := &p.link.in.files, changeOf(op)
	switch {
	case !files.guard().Refuses(change):
		return true
	case files.isFirstLoad:
		files.NoteLog(change)
		return true
	case p.justDenied == "":
		p.justDenied = placed("the lock tries to "+change.Effect()+"; "+change.Remedy(p.settingName("AllowFiles", "allow", "files")), stack())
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

// endIfDenied ends the run as unknown if the step has tried to change a file, whatever the lock has made of the
// error. A process of the first trial goes on, because that trial has no run to end.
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
