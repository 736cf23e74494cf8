//go:build ci

package processes

import (
	"io"
	"net"
	"net/http"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/sim/internal/suites/contract"
	"github.com/lockchaos/simrun/sim/simtest"
)

// These variables have the name of a [contract.FileCase], the root of its files, and the results of [contract.SilentServers].
const fileCaseEnv, filesEnv, serversEnv = "SUBJECT_FILE_CASE", "SUBJECT_FILES", "SUBJECT_SERVERS"

func init() {
	if c, isChosen := contract.FileCases[os.Getenv(fileCaseEnv)]; isChosen && os.Getenv(lockEnv) == "files" {
		change := contract.LoadInGo(os.Getenv(filesEnv), c.GoWays(false))
		changes["files"] = func(h *handler) {
			always(func() {
				if !c.IsLate {
					change()
				} else if h.e.Owner == "B" {
					go func() { change() }() // the stack needs a line of this file
				}
			})(h)
		}
	}
	changes["all-servers"] = always(sendToAll)
}

// TestSubjectWithEachWay has a test for each way of a case, because the bubble's guard ends a run at the first.
func TestSubjectWithEachWay(t *testing.T) {
	c, isChosen := contract.FileCases[os.Getenv(fileCaseEnv)]
	if !isChosen {
		t.Skip("the other tests start this one")
	}
	for i := range c.GoWays(true) {
		t.Run(strconv.Itoa(i), func(t *testing.T) {
			ways := slices.Repeat([]contract.GoWay{{Do: func(string) error { return nil }}}, i+1)
			ways[i] = c.GoWays(true)[i]
			changes["files"] = always(contract.LoadInGo(os.Getenv(filesEnv), ways))
			s := subject("files")
			s.AllowFiles = allowedFiles()
			simtest.Test(t, s, "testdata/tiny.yaml")
		})
	}
}

func allowedFiles() []string {
	if contract.FileCases[os.Getenv(fileCaseEnv)].IsAllowed {
		return []string{os.Getenv(filesEnv)}
	}
	return nil
}

func sendToAll() {
	servers := strings.SplitN(os.Getenv(serversEnv), " ", 3)
	tcp, udp := "127.0.0.1:"+servers[0], "127.0.0.1:"+servers[1]
	send := func(conn io.WriteCloser, err error) {
		if err == nil {
			_, _ = conn.Write([]byte("x"))
			_ = conn.Close()
		}
	}
	send(net.Dial("tcp", tcp))
	send(net.Dial("udp", udp))
	send(net.Dial("unix", servers[2]))
	to, _ := net.ResolveUDPAddr("udp", udp)
	send(net.DialUDP("udp", nil, to))
	if answer, err := http.Get("http://" + tcp); err == nil {
		_ = answer.Body.Close()
	}
}
