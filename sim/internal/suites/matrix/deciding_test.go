//go:build ci

package main

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/recorded"
)

func TestTheDecidingRequestIsAStep(t *testing.T) {
	const (
		short = "clients: 2\nsections: 4\nwork: 1s\nlimit: 1m\n"
		long  = "clients: 2\nsections: 1\nthink: 0s\nwork: 45s\n"
		crash = short + "faults: [crash: {on: entered}]"
		line  = `[^}]*deciding.go:\d+}.*`
	)
	children := newPool(t)
	for _, tt := range []struct{ lock, scenario, want string }{
		{"second-key", crash, `^refused-by-other-key\?livelock .*SET "wallet" → OK.* dies.*SET "wallet" → nil` + line},
		{"guard", short + "faults: [crash: {on: locked}]", `^refused-by-other-key.*SET "guard" → OK.* dies.*SET "guard" → nil` + line},
		{"other-key", short, `^other-key.*SET "admin:lock:item" → OK` + line + `other acquires send SET "lock:item"`},
		{"early-return", short, `^acquire-leaves-key.*EXISTS "open" → 0` + line + `early return`},
		{"clean-up", "refused-release", `^release-leaves-key.*DEL "notice" → "MISCONF` + line + `clean-up fails`},
		{"not-awaited", short, `^early-release.*wait for the end of the work`},
		{"late-commit", short, `^rule-commit-inside.*removes its key.*uses "balance"`},
		{"refused-renewal", long, `^no-renewal.*refused the renewal.*not an integer.*correct the renewal`},
		{"half-lease", long + "faults: [message: {do: error, on: command, command: eval}]", `^rare-renewal`},
	} {
		var proofs strings.Builder
		for _, v := range simulate(t, children, recorded.Case{Lock: "deciding/" + tt.lock, Scenario: tt.scenario}, 1, "").Violations() {
			for _, why := range v.Causes {
				fmt.Fprint(&proofs, why.Name, "?", why.Suspected, " ")
				for _, step := range v.Outline {
					fmt.Fprintf(&proofs, "{%s %s}", step.Text, step.Source)
				}
				fmt.Fprintln(&proofs, why.Evidence, why.Invariant)
			}
		}
		if !regexp.MustCompile("(?m)" + tt.want).MatchString(proofs.String()) {
			t.Errorf("%s: no proof matches %s:\n%s", tt.lock, tt.want, &proofs)
		}
	}
}
