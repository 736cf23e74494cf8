package clients

import (
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/alicebob/miniredis/v2"
	redigo "github.com/gomodule/redigo/redis"
	"github.com/redis/rueidis"

	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/sim/simtest"
)

func TestAClientWithoutTheDialerReachesNoRealRedis(t *testing.T) {
	const addressVariable = "REAL_TEST_ADDRESS"
	address := os.Getenv(addressVariable)
	for name, connect := range map[string]func(){
		"redigo":  func() { _, _ = redigo.Dial("tcp", address, redigo.DialDatabase(1)) },
		"rueidis": func() { _, _ = rueidis.NewClient(rueidis.ClientOption{InitAddress: []string{address}}) },
	} {
		t.Run(name, func(t *testing.T) {
			if address != "" {
				simtest.Test(t, simtest.Strategy{New: func(e simtest.Env) (lock.Locker, error) {
					connect()
					return lock.NewToken(e.Redis, e.Key)
				}}, "try-lock")
				return
			}
			server := miniredis.RunT(t)
			t.Setenv(addressVariable, server.Addr())
			out, err := exec.Command(os.Args[0], "-test.run="+t.Name()).CombinedOutput()
			if err == nil || server.CommandCount() > 0 || !strings.Contains(string(out), server.Addr()) {
				t.Errorf("the server got %d commands:\n%s", server.CommandCount(), out)
			}
		})
	}
}
