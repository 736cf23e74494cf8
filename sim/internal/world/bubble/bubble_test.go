package bubble

import (
	"fmt"
	"os"
	"os/exec"
	"testing"
	"time"
)

const asProgram = "SIMRUN_BUBBLE_PROGRAM"

func TestMain(m *testing.M) {
	if os.Getenv(asProgram) != "" {
		Main(func(h Host) int {
			fmt.Print(h.Run(func() {
				time.Sleep(time.Second)
				fmt.Print(time.Now().UTC().Format(time.DateTime), " ")
			}))
			return 7
		})
	}
	os.Exit(m.Run())
}

// Main relies on testing.Main, which Go does not promise to keep working.
func TestMainOpensABubbleOutsideATest(t *testing.T) {
	cmd := exec.CommandContext(t.Context(), os.Args[0])
	cmd.Env = append(os.Environ(), asProgram+"=1")
	out, err := cmd.CombinedOutput()
	if want := "2000-01-01 00:00:01 <nil>"; string(out) != want || cmd.ProcessState.ExitCode() != 7 {
		t.Errorf("got %q and %v, want %q and exit status 7", out, err, want)
	}
}
