//go:build linux

// Command meter measures what the tests of a push cost, and fails if a count is above its bound. .ci/run uses it.
// SIMRUN_TALLY_FILE names the notes of the builds; those of each package lie beside it.
//
//	go build -toolexec 'meter tool'    notes the CPU time of compilers and linkers, and each program that is linked
//	go test -exec 'meter test'         notes the CPU time of a package's tests, with all processes that they start
//	meter report                       prints the costs, and checks the bounds
package main

import (
	"fmt"
	"os"
	"path/filepath"

	"github.com/lockchaos/simrun/internal/base/tally"
)

func main() {
	code, err := run(os.Args[1:])
	if err != nil {
		fmt.Fprintln(os.Stderr, "meter:", err)
		code = 1
	}
	os.Exit(code)
}

func run(args []string) (code int, err error) {
	switch {
	case len(args) > 1 && args[0] == "tool":
		return runTool(args[1:])
	case len(args) > 1 && args[0] == "test":
		return runTest(args[1:])
	case len(args) == 1 && args[0] == "report":
		folder, builds := filepath.Split(os.Getenv(tally.Env))
		return 0, report(os.Stdout, os.DirFS(folder), builds, bounds)
	}
	return 0, fmt.Errorf("unknown arguments %q; use tool, test or report", args)
}
