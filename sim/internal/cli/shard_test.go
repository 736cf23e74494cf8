package cli

import (
	"bytes"
	"encoding/json"
	"io"
	"path/filepath"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/sim/internal/runner/shard"
)

// A shard may be of a scenario that only another version has: that is no mistake of simrun's.
func TestMergeNamesWhatAPlanLacks(t *testing.T) {
	for want, plan := range map[string]string{
		`no such scenario: "newer"`:          `{"scenarios":[{"name":"newer","strategies":["naive"]}],"first":1,"count":1}`,
		`strategy "newer" is not registered`: `{"scenarios":[{"name":"expiry","strategies":["newer"]}],"first":1,"count":1}`,
		`cannot unmarshal string into Go`:    `"newer"`,
	} {
		h, err := shard.ThisProgram()
		if err != nil {
			t.Fatal(err)
		}
		h.Verb, h.Shard, h.Plan = verbRun, shard.Shard{Number: 1, Of: 1}, json.RawMessage(plan)
		dir := t.TempDir()
		file, err := shard.Write(filepath.Join(dir, h.Shard.File()), h, nil)
		if err != nil {
			t.Fatal(err)
		}
		file.Close()
		var said bytes.Buffer
		if code := Main([]string{"merge", "-out", filepath.Join(dir, "out"), dir}, io.Discard, &said); code != ExitUsage {
			t.Errorf("exit code %d, want %d", code, ExitUsage)
		}
		if !strings.HasPrefix(said.String(), "simrun: merge: shard 1/1 (") || !strings.Contains(said.String(), want) {
			t.Errorf("says %s, want %s", &said, want)
		}
	}
}
