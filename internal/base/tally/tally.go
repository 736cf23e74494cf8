// Package tally notes costly steps in a file, so that simrun's own CI can count them across processes.
// internal/dev/meter reads the notes.
package tally

import (
	"fmt"
	"os"
)

// Env names the file. Without it, nothing is noted.
const Env = "SIMRUN_TALLY_FILE"

// The steps that simrun itself notes.
const (
	Interpreter = "interpreter" // a shim in Python, Node or Java starts
	WholeTest   = "whole-test"  // a lock has passed its whole test, and gets its guarantee
)

// Note appends a line with the step and its values.
func Note(step string, values ...any) {
	path := os.Getenv(Env)
	if path == "" {
		return
	}
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o666)
	if err != nil {
		fmt.Fprintf(os.Stderr, "simrun: %s: %v\n", Env, err)
		return
	}
	defer f.Close()
	fmt.Fprintln(f, append([]any{step}, values...)...)
}
