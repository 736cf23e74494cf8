package redisserver

import (
	"errors"
	"os"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/history"
)

// Whoever ends the process of an embedded server, the run learns of it.
func TestTheEndOfAnEmbeddedServerIsHarm(t *testing.T) {
	s := open(t, Miniredis, Options{})
	if class, what := s.Harm(); class != "" {
		t.Fatalf("harmed at its start: %s: %s", class, what)
	}
	process, err := os.FindProcess(s.(*lifecycle).Server.(*hosted).child.Pid())
	if err != nil {
		t.Fatal(err)
	}
	if err := process.Kill(); err != nil {
		t.Fatal(err)
	}
	<-s.Harmed()
	if class, what := s.Harm(); class != history.ClassKilled || !strings.Contains(what, "killed by signal 9") {
		t.Errorf("%s: %s", class, what)
	}
	if _, err := s.JumpClock(t.Context(), hour, nil); err == nil {
		t.Error("no error for a server that has ended")
	}
}

// Errors are those of this package, though they come from another process.
func TestErrorsOfAnEmbeddedServer(t *testing.T) {
	for _, want := range []error{ErrNoReplica, errReplicated, ErrServerPort} {
		if got := meant(errors.New(want.Error() + ": more")); !errors.Is(got, want) || got.Error() != want.Error()+": more" {
			t.Errorf("%v is not %v", got, want)
		}
	}
}
