package proc

import (
	"cmp"
	"fmt"
	"os"
	"sync"
	"syscall"
	"time"
)

// Paused reports whether the process is paused, or about to be.
func (c *Child) Paused() bool { return c.pauses.Load() > 0 }

// Pause stops the whole process group. The proof names the pid and the state that the system then
// reports. Pauses nest: each successful Pause needs a [Child.Resume].
func (c *Child) Pause() (proof string, err error) {
	c.signals.Lock()
	defer c.signals.Unlock()
	if err := c.Ended(); err != nil {
		return "", err
	}
	if c.pauses.Add(1) == 1 {
		c.paused.start()
	}
	if err = signalGroup(c.Pid(), sigStop); err == nil {
		for nap := 100 * time.Microsecond; nap < time.Second && c.Ended() == nil; nap += nap / 2 {
			if proof, err = groupStopped(c.Pid()); err == nil {
				return proof, nil
			}
			time.Sleep(nap) // the system stops thread after thread, without notice
		}
	}
	if c.pauses.Add(-1) == 0 {
		_ = signalGroup(c.Pid(), sigCont)
		c.paused.stop()
	}
	return "", cmp.Or(c.Ended(), fmt.Errorf("process did not stop: %w", err))
}

// Resume undoes one pause. The last one continues the group.
func (c *Child) Resume() error {
	c.signals.Lock()
	defer c.signals.Unlock()
	if err := c.Ended(); err != nil {
		return err
	}
	if c.pauses.Load() > 1 {
		c.pauses.Add(-1)
		return nil
	}
	if err := signalGroup(c.Pid(), sigCont); err != nil {
		return fmt.Errorf("resuming pid %d: %w", c.Pid(), err)
	}
	c.paused.stop()
	c.pauses.Store(0)
	return nil
}

// pauseClock adds up the pauses of a process.
type pauseClock struct {
	mu    sync.Mutex
	since time.Time // zero between pauses
	ended time.Duration
}

func (p *pauseClock) start() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.since = time.Now()
}

func (p *pauseClock) stop() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.ended, p.since = p.sum(), time.Time{}
}

// total includes a pause that has not ended.
func (p *pauseClock) total() time.Duration {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.sum()
}

func (p *pauseClock) sum() time.Duration {
	if p.since.IsZero() {
		return p.ended
	}
	return p.ended + time.Since(p.since)
}

// Kill kills the group and waits for the process. The proof names the pid and the signal.
// Kill fails with [ErrDied] if something else ended the process.
func (c *Child) Kill() (proof string, err error) {
	if err := c.Ended(); err != nil {
		return "", err
	}
	c.End()
	e := c.Exit()
	if e.Signal != syscall.SIGKILL || e.Grown > 0 {
		return "", e
	}
	return fmt.Sprintf("pid %d %s", e.Pid, e.Status), nil
}

// End kills the group unless the process has ended. It does not wait.
func (c *Child) End() {
	c.signals.Lock()
	defer c.signals.Unlock()
	if c.Ended() != nil {
		return
	}
	c.killed.Store(true)
	if c.o.SharesGroup {
		_ = c.cmd.Process.Kill()
	} else {
		_ = signalGroup(c.Pid(), syscall.SIGKILL)
	}
}

// Quit asks a Go program to dump its goroutines and exit, and kills it after the grace period.
func (c *Child) Quit(grace time.Duration) {
	_ = c.cmd.Process.Signal(syscall.SIGQUIT)
	time.AfterFunc(grace, c.End)
}

// GroupAlive reports whether a process of the group runs. A zombie does not.
func GroupAlive(group int) bool {
	all, err := threadsOf(group)
	return err == nil && len(all) > 0
}

// killAll kills a group and all processes with the mark. It returns the marked processes outside
// the group, and whether it found any process at all.
func killAll(group int, mark string) (strays []int, left bool) {
	left = group > 1 && // 0 and 1 would address other processes
		signalGroup(group, syscall.SIGKILL) == nil && GroupAlive(group)
	for _, pid := range marked(mark) {
		left = true
		if s, err := statOf(pid); err == nil && s.group != group {
			strays = append(strays, pid)
		}
		if p, err := os.FindProcess(pid); err == nil {
			_ = p.Kill() // fails only if the process has just ended
		}
	}
	return strays, left
}

// groupStopped fails unless every thread of the group is stopped.
func groupStopped(leader int) (proof string, err error) {
	all, err := threadsOf(leader)
	if err != nil {
		return "", err
	}
	stopped := make(map[int]bool) // processes
	for _, t := range all {
		if t.state != "T" {
			return "", fmt.Errorf("pid %d thread %d state %s", t.pid, t.thread, t.state)
		}
		stopped[t.pid] = true
	}
	if !stopped[leader] {
		return "", fmt.Errorf("pid %d has ended", leader)
	}
	proof = fmt.Sprintf("pid %d state T", leader)
	if n := len(stopped); n > 1 {
		proof += fmt.Sprintf(", and %d more of its group", n-1)
	}
	return proof, nil
}
