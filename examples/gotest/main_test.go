package gotest

import (
	"errors"
	"flag"
	"log"
	"os"
	"testing"
)

// TestMain keeps simrun's own `go test ./...` short, and its nightly run thorough. Your tests need
// no TestMain.
func TestMain(m *testing.M) {
	flag.Parse()
	seeds := flag.Lookup("simrun.seeds").Value
	isFiltered := flag.Lookup("test.run").Value.String() != "" || flag.Lookup("test.skip").Value.String() != ""
	if !isFiltered && seeds.String() == "0" {
		count, skipped := "2", "/^sweep$" // a test without its sweep gets no guarantee either
		if os.Getenv("SIMRUN_NIGHTLY") != "" {
			count, skipped = "20", ""
		}
		if err := errors.Join(seeds.Set(count), flag.Set("test.skip", skipped)); err != nil {
			log.Fatal(err)
		}
	}
	os.Exit(m.Run())
}
