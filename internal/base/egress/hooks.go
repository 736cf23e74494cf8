package egress

import (
	"io"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"sync"
	"syscall"

	"github.com/lockchaos/simrun/internal/base/realfiles"
	"github.com/lockchaos/simrun/internal/base/stack"
)

// The methods that [Hooks] adds to the standard library. They are methods so that a program can ask whether it has them.
type (
	hookedOS interface {
		SimrunHook(onPath func(action, path string, flags int) error, onWrite func(f *os.File, isAtOffset bool) error)
	}
	hookedNet interface {
		SimrunHook(onWrite func(local, peer net.Addr, isStream bool, listeners []net.Addr) error)
	}
)

// hooks is the function of [Start].
type hooks func(Write)

// setHooks reports whether this program has hooks.
func setHooks(before hooks) bool {
	files, hasFiles := any(os.Stderr).(hookedOS)
	network, hasNetwork := any(net.DefaultResolver).(hookedNet)
	if hasFiles && hasNetwork {
		files.SimrunHook(before.onPath, before.onFileWrite)
		network.SimrunHook(before.onSocketWrite)
	}
	return hasFiles && hasNetwork
}

// The actions of a hook besides those of package realfiles.
const (
	opening  = "open" // its flags decide
	starting = "start"
)

func (before hooks) onPath(action, path string, flags int) error {
	switch action {
	case starting:
		return before.ask(Write{StartsProgram: true})
	case opening:
		action = string(realfiles.Opening(flags))
	}
	if action == "" {
		return nil
	}
	return before.ask(Write{File: realfiles.Change{Action: realfiles.Action(action), Path: absolute(path)}})
}

// onFileWrite is for a write to an open file, unless it adds to a log. isAtOffset says that it names its position.
func (before hooks) onFileWrite(f *os.File, isAtOffset bool) error {
	info, _ := f.Stat() // after an error, the write fails too
	if info == nil || !info.Mode().IsRegular() {
		return nil
	}
	if offset, _ := f.Seek(0, io.SeekCurrent); !isAtOffset && offset >= info.Size() { // a regular file has an offset
		return nil
	}
	return before.onPath(string(realfiles.Overwrite), f.Name(), 0)
}

func (before hooks) onSocketWrite(local, peer net.Addr, isStream bool, listeners []net.Addr) error {
	s := socket{local: addressIn(local), peer: addressIn(peer), isStream: isStream}
	for _, l := range listeners {
		s.listeners = append(s.listeners, addressIn(l))
	}
	if w, isToServer := s.write(); isToServer {
		return before.ask(w)
	}
	return nil
}

// ask waits for the decision. It does that at a mutex, because a channel would belong to the writer's bubble.
func (before hooks) ask(w Write) (err error) {
	var undecided sync.Mutex
	undecided.Lock()
	w.Writer = sync.OnceValue(func() stack.Goroutine { return stack.Parse(string(debug.Stack()))[0] })
	w.Resume = func(isAllowed bool) {
		if !isAllowed {
			err = syscall.EPERM
		}
		undecided.Unlock()
	}
	before(w)
	undecided.Lock()
	defer undecided.Unlock()
	return err
}

func addressIn(address net.Addr) Address {
	var ip netip.AddrPort
	switch a := address.(type) {
	case *net.TCPAddr:
		ip = a.AddrPort()
	case *net.UDPAddr:
		ip = a.AddrPort()
	case *net.IPAddr:
		ip = (&net.UDPAddr{IP: a.IP}).AddrPort()
	case *net.UnixAddr:
		return unixAddress(a.Name)
	}
	if !ip.IsValid() {
		return Address{}
	}
	return addressOf(ip.Addr(), int(ip.Port()))
}

// absolute keeps each "..", because on Unix it may follow a symbolic link.
func absolute(path string) string {
	if filepath.IsAbs(path) {
		return path
	}
	if runtime.GOOS == "windows" { // its relative paths may name a drive
		path, _ = filepath.Abs(path)
		return path
	}
	folder, _ := syscall.Getwd() // without it, the change fails too
	return folder + "/" + path
}
