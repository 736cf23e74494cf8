package realfiles

import (
	"os"
	"path/filepath"

	"github.com/landlock-lsm/go-landlock/landlock"
	access "github.com/landlock-lsm/go-landlock/landlock/syscall"
	"golang.org/x/sys/unix"
)

// This file lets Landlock enforce the rule, also for native code. It does nothing before Linux 5.19, or where Landlock
// is switched off. It never covers permissions and times, or a file that is open already.

const anyChange = access.AccessFSWriteFile | access.AccessFSTruncate | access.AccessFSRefer |
	access.AccessFSRemoveDir | access.AccessFSRemoveFile | access.AccessFSMakeDir | access.AccessFSMakeReg | access.AccessFSMakeSym |
	access.AccessFSMakeSock | access.AccessFSMakeFifo | access.AccessFSMakeChar | access.AccessFSMakeBlock

var changes = landlock.Config{HandledAccessFS: anyChange}.BestEffort()

// Confine binds this process to the rule, for the rest of its life.
func (g Guard) Confine() error { return changes.RestrictPaths(g.rules()...) }

// ConfineThread binds only the calling thread, and the programs that it starts.
func (g Guard) ConfineThread() error {
	rules, flags, err := changes.NewRulesetFD(g.rules()...)
	if rules < 0 {
		return err
	}
	defer func() { _ = unix.Close(rules) }()
	if err := unix.Prctl(unix.PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0); err != nil {
		return err
	}
	return access.LandlockRestrictSelf(rules, flags)
}

func (g Guard) rules() []landlock.Rule {
	const inPlace = access.AccessFSWriteFile | access.AccessFSTruncate
	rules := []landlock.Rule{landlock.PathAccess(inPlace, "/dev").IgnoreIfMissing()}
	for _, path := range g.Writable() {
		if folder := nearestFolder(path); folder != "/" || path == "/" {
			rules = append(rules, landlock.PathAccess(anyChange, folder))
		}
	}
	for log, opened := range g.Logs {
		rights := landlock.AccessFSSet(access.AccessFSWriteFile)
		if opened == Overwrite {
			rights = inPlace
		}
		rules = append(rules, landlock.PathAccess(rights, log).IgnoreIfMissing())
	}
	return rules
}

// nearestFolder returns the path, or the innermost folder around it that exists. Landlock lets a file be created or
// replaced only by a rule for its folder.
func nearestFolder(path string) string {
	for ; path != "/"; path = filepath.Dir(path) {
		if info, err := os.Stat(path); err == nil && info.IsDir() {
			break
		}
	}
	return path
}
