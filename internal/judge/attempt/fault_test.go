package attempt

import (
	"testing"
	"time"

	"github.com/lockchaos/simrun/internal/history"
)

func TestAnOutageOfSeveralServersNeedsOneRecovery(t *testing.T) {
	onServer := func(server int, at time.Duration) *Fault {
		fired := &history.Event{Kind: history.Fired, Fault: "refuse", Server: server, At: int64(at)}
		return &Fault{Fired: &Event{Event: fired}, Until: int64(time.Second)}
	}
	one := Faults{onServer(1, 0)}
	if all := append(one, onServer(2, time.Millisecond), onServer(3, 2*time.Millisecond)); all.Recovery() != one.Recovery() {
		t.Errorf("three servers take %v, and one %v", time.Duration(all.Recovery()), time.Duration(one.Recovery()))
	}
}
