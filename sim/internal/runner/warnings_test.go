package runner

import (
	"math"
	"runtime/debug"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/base/limits"
	"github.com/lockchaos/simrun/scenarios"
)

func TestARunThatWillNotFitGetsAWarning(t *testing.T) {
	if limits.Race {
		t.Skip("the race detector raises the limit")
	}
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(-1))
	for _, tt := range []struct {
		size        string
		memoryLimit int64
		want        string
	}{
		{"clients: 3\nsections: 100000", math.MaxInt64, "GOMEMLIMIT=4687MiB"},
		{"clients: 3\nsections: 100000", 4687 << 20, ""},
		{"clients: 10\nsections: 2000\nclient: {threads: 16}", math.MaxInt64, "GOMEMLIMIT=5000MiB"},
		{"clients: 3\nsections: 1000", math.MaxInt64, ""},
	} {
		debug.SetMemoryLimit(tt.memoryLimit)
		s, err := scenarios.Parse("big.yaml", []byte("name: big\nsummary: A long run.\nwork: 1s\n"+tt.size))
		if err != nil {
			t.Fatal(err)
		}
		got := strings.Join(Input{Scenario: s}.Warnings(), "\n")
		if !strings.HasSuffix(got, tt.want) || (got == "") != (tt.want == "") {
			t.Errorf("%q: got %q, want %q", tt.size, got, tt.want)
		}
	}
}
