//go:build ci

package live_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/internal/redis/redisserver"
)

func TestDeclaredKeysOnARunningServer(t *testing.T) {
	testneeds.RedisServer(t)
	server, err := redisserver.Open(t.Context(), redisserver.RedisServer, redisserver.Options{})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = server.Close() }()
	if out, err := runDeclaring(t, `{"keys":["mutex:$key"]}`, server.Addr(), 1); err != nil || out.Report.Keyless > 0 {
		t.Errorf("the key with a prefix was not watched: %v", err)
	}
	if _, err := runDeclaring(t, `{"keys":["theirs"]}`, server.Addr(), 1); !strings.Contains(fmt.Sprint(err), `"theirs" does not contain`) {
		t.Errorf("a key outside the run: %v", err)
	}
}
