package reports

import (
	"bytes"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/reporttest"
)

func TestTerminalMargin(t *testing.T) {
	var out bytes.Buffer
	if err := TerminalMargin(&out, reporttest.OddMargin(), TerminalOptions{}); err != nil {
		t.Fatal(err)
	}
	reporttest.Golden(t, "terminal-margin.txt", out.Bytes())
}
