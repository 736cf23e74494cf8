//go:build unix

package proc

import (
	"context"
	"errors"
	"os"
	"os/exec"
	"runtime"
	"testing"
	"time"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
)

// Each kind of child answers once it runs again, and only the pause is excused.
func TestPingWaitsForAStoppedProcess(t *testing.T) {
	const stopped = 100 * time.Millisecond
	for name, command := range map[string][]string{"answers": {os.Args[0], pinged}, "is silent": {"sleep", "1000"}} {
		t.Run(name, func(t *testing.T) {
			answers := command[1] == pinged
			if !answers && runtime.GOOS != "linux" {
				t.Skip("only Linux reports the states of threads")
			}
			c, err := Start(t.Context(), exec.Command(testneeds.Program(t, command[0]), command[1:]...), Options{Pinged: true})
			if err != nil {
				t.Fatal(err)
			}
			defer c.Kill()
			for answers && !c.pings.answers.Load() && c.Ended() == nil {
				time.Sleep(time.Millisecond)
			}
			before, _ := c.Ping(t.Context())
			if _, err := c.Pause(); err != nil {
				t.Fatal(err)
			}
			resumed := make(chan error, 1)
			time.AfterFunc(stopped, func() { resumed <- c.Resume() })
			paused, err := c.Ping(t.Context())
			if err != nil || paused-before < stopped {
				t.Errorf("a pause of %v excuses %v: %v", stopped, paused-before, err)
			}

			// The process can answer before Resume has noted the end of the pause.
			if err := <-resumed; err != nil {
				t.Fatal(err)
			}
			paused, _ = c.Ping(t.Context())
			signalGroup(c.Pid(), sigStop)
			for _, err := groupStopped(c.Pid()); err != nil; _, err = groupStopped(c.Pid()) {
				time.Sleep(time.Millisecond)
			}
			ctx, cancel := context.WithTimeout(t.Context(), stopped)
			defer cancel()
			if after, err := c.Ping(ctx); err == nil || after-paused >= stopped {
				t.Errorf("a stop from outside excuses %v, with the error %v", after-paused, err)
			}
		})
	}
}

func TestADeadProcessAnswersNoPing(t *testing.T) {
	c, err := Start(t.Context(), exec.Command(os.Args[0], pinged), Options{})
	if err != nil {
		t.Fatal(err)
	}
	c.Kill()
	if _, err := c.Ping(t.Context()); !errors.Is(err, ErrDied) {
		t.Errorf("got %v, want %v", err, ErrDied)
	}
}
