package cli

import (
	"fmt"
	"io"
	"path"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/reports/results"
)

// announcer returns a function that prints each defect of a lock once, over the status line of a terminal.
// The report at the end has its proof and its fix.
func announcer(w io.Writer, width int) func(results.Defect) {
	shown := map[[2]string]bool{}
	return func(d results.Defect) {
		id := [2]string{d.Strategy, d.Name}
		if shown[id] || d.Follows != "" || d.ConsequenceOf != "" {
			return
		}
		shown[id] = true
		line := "found " + d.Name
		if d.Proof.Rested { // true polls have yet to confirm it
			line = "suspected " + d.Name
		}
		if d.Source != "" {
			line += " at " + path.Base(d.OwnLine())
		}
		fmt.Fprintf(w, "\r%-*s\n", width-1, text.OneLine(line+" ("+d.Scenarios[0]+")"))
	}
}
