package gotest

import (
	"flag"
	"log"
	"os"
	"testing"
)

// TestMain keeps simrun's own `go test ./...` short. Your tests need no TestMain.
func TestMain(m *testing.M) {
	flag.Parse()
	seeds := flag.Lookup("simrun.seeds").Value
	if os.Getenv("SIMRUN_NIGHTLY") == "" && flag.Lookup("test.run").Value.String() == "" && seeds.String() == "0" {
		if err := seeds.Set("2"); err != nil {
			log.Fatal(err)
		}
	}
	os.Exit(m.Run())
}
