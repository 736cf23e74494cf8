package verdict

import (
	"crypto/sha256"
	"encoding/hex"

	"github.com/lockchaos/simrun/scenarios"
)

// Digest identifies what a scenario plays. Its descriptions and expectations change no count,
// so they are left out. So are fit and library, which concern the lock's test.
func Digest(sc *scenarios.Scenario) string {
	bare := *sc
	bare.Name, bare.Summary, bare.Story, bare.Source, bare.Expect = "", "", "", "", nil // quoting a text takes a YAML parser
	played := bare.Draft().Without("name", "summary", "fit", "library", "happens", "allow", "expect")
	sum := sha256.Sum256(played.YAML())
	return hex.EncodeToString(sum[:6])
}
