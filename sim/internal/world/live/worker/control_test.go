package worker

import (
	"fmt"
	"os"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/lockchaos/simrun/internal/base/proc"
	"github.com/lockchaos/simrun/internal/dev/testneeds"
)

func TestAPauseStopsTheProcess(t *testing.T) {
	m := redisServer(t)
	c := config(m.Addr(), "watchdog", "A")
	c.RenewMS = 20
	p, must := begin(t, c), must(t)
	want(t, "acquire", must(p.Ask(t.Context(), Request{Do: DoAcquire, WaitMS: Millis(time.Minute)})), Answer{OK: true})
	answer := make(chan Answer)
	go func() {
		a, err := p.Ask(t.Context(), Request{Do: DoWork, MS: Millis(time.Hour)})
		if err != nil {
			t.Error(err)
		}
		answer <- a
	}()
	for range 2 { // nested
		proof, err := p.Pause()
		if err != nil {
			t.Fatal(err)
		}
		if want := fmt.Sprintf("pid %d state T", p.Pid()); proof != want {
			t.Errorf("proof %q, want %q", proof, want)
		}
		if s := p.State(); s != "T" {
			t.Errorf("state %s", s)
		}
	}
	m.Del("lock:item")
	select {
	case a := <-answer:
		t.Fatalf("a stopped process answered %+v", a)
	default:
	}
	for range 2 {
		if s := p.State(); s != "T" {
			t.Errorf("state %s before the last resume", s)
		}
		if err := p.Resume(); err != nil {
			t.Fatal(err)
		}
	}
	if a := <-answer; a.Lost != "lease lost" {
		t.Errorf("work after the pause: %+v", a)
	}
	if s := p.State(); s == "T" {
		t.Error("still stopped after the last resume")
	}
}

func TestAPauseDoesNotCountAsSilence(t *testing.T) {
	t.Parallel()
	const bound = time.Second
	p := open(t, command(t, ""), Options{Bound: bound})
	if _, err := p.Pause(); err != nil {
		t.Fatal(err)
	}
	time.AfterFunc(2*bound, func() {
		if err := p.Resume(); err != nil {
			t.Error(err)
		}
	})
	if _, err := p.Ask(t.Context(), Request{Do: DoStop}); err != nil {
		t.Error(err)
	}
}

func TestAPauseStopsTheGroup(t *testing.T) {
	testneeds.Program(t, "sleep") // the worker's child
	p := open(t, command(t, "leaves a child"), Options{})
	if _, err := p.Ask(t.Context(), Request{Do: DoSend}); err != nil {
		t.Fatal(err)
	}
	proof, err := p.Pause()
	if err != nil {
		t.Fatal(err)
	}
	if runtime.GOOS == "linux" && !strings.HasSuffix(proof, " state T, and 1 more of its group") {
		t.Errorf("proof %q", proof)
	}
	p.Close()
	if proc.GroupAlive(p.Pid()) {
		t.Error("the group outlived Close")
	}
}

func TestAKillKills(t *testing.T) {
	for _, paused := range []bool{false, true} {
		t.Run(fmt.Sprintf("paused=%v", paused), func(t *testing.T) {
			p := open(t, command(t, "says nothing"), Options{})
			failed := make(chan error)
			go func() {
				_, err := p.Ask(t.Context(), Request{Do: DoCheck})
				failed <- err
			}()
			if paused {
				if _, err := p.Pause(); err != nil {
					t.Fatal(err)
				}
			}
			proof, err := p.Kill()
			if want := fmt.Sprintf("pid %d killed by signal 9", p.Pid()); err != nil || proof != want {
				t.Errorf("proof %q, %v; want %q", proof, err, want)
			}
			err = <-failed
			wantError(t, "the request in flight", err, proc.ErrKilled)
			wantError(t, "the request in flight", err, proc.ErrDied)
			_, err = p.Kill()
			wantError(t, "a second kill", err, proc.ErrKilled)
			_, err = p.Pause()
			wantError(t, "a pause", err, proc.ErrKilled)
			wantError(t, "a resume", p.Resume(), proc.ErrKilled)
			if s := p.State(); s != proc.Dead {
				t.Errorf("state %s", s)
			}
		})
	}
}

func TestNothingOutlivesClose(t *testing.T) {
	testneeds.Program(t, "sleep") // the worker's child
	leave := func(how string) {
		p, err := Start(t.Context(), command(t, how), Options{Grace: soon})
		if err != nil {
			t.Fatal(err)
		}
		if how == "leaves a child" {
			if _, err := p.Ask(t.Context(), Request{Do: DoSend}); err != nil {
				t.Error(err)
			}
		}
		p.Close()
		p.Close()
		if proc.GroupAlive(p.Pid()) {
			t.Errorf("%s: the group outlived Close", how)
		}
	}
	leave("") // the first process opens descriptors that later ones share
	files := descriptors()
	for _, how := range []string{"", "says nothing", "ignores its end", "leaves a child", "never ends its line"} {
		leave(how)
	}
	// A descriptor is closed only when the last read of it has returned.
	for end := time.Now().Add(time.Minute); descriptors() > files; time.Sleep(time.Millisecond) {
		if time.Now().After(end) {
			t.Fatalf("%d descriptors are open, %d before", descriptors(), files)
		}
	}
	stacks := ""
	// A goroutine may still appear for a moment after it was waited for.
	for end := time.Now().Add(time.Minute); time.Now().Before(end); time.Sleep(time.Millisecond) {
		buf := make([]byte, 1<<20)
		stacks = string(buf[:runtime.Stack(buf, true)])
		if !strings.Contains(stacks, "worker.(*Process)") && !strings.Contains(stacks, "proc.(*") {
			return
		}
	}
	t.Errorf("a goroutine outlived Close:\n%s", stacks)
}

// descriptors counts the open files of this process; 0 if the system does not list them.
func descriptors() int {
	files, err := os.ReadDir("/proc/self/fd")
	if err != nil {
		return 0
	}
	return len(files)
}
