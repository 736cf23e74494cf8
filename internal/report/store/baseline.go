package store

import (
	"encoding/json/v2"
	"io"
	"os"
	"path/filepath"
	"regexp"

	"github.com/lockchaos/simrun/reports/results"
)

// BaselineFile has the part of [ResultsFile] that a comparison needs. Users commit it.
const BaselineFile = "baseline.json"

// startOfEntry matches where a scenario, a defect or a limit begins. A text cannot match, because its quotes are escaped.
var startOfEntry = regexp.MustCompile(`\{"(name":"[^"]*","origin|strategy|kind|fault)":`)

// EncodeBaseline writes the content of [BaselineFile]. Each entry has one line, so that a review can read its changes.
func EncodeBaseline(w io.Writer, r results.Results) error {
	content, err := json.Marshal(r.ForBaseline(), json.Deterministic(true), json.OmitZeroStructFields(true))
	if err != nil {
		return err
	}
	_, err = w.Write(append(startOfEntry.ReplaceAll(content, []byte("\n$0")), '\n'))
	return err
}

// BaselineIn returns the file of a folder to compare with. A folder has no [BaselineFile] if an older version has
// written it, or if it is an ordinary result folder.
func BaselineIn(dir string) string {
	if _, err := os.Stat(filepath.Join(dir, BaselineFile)); err == nil {
		return filepath.Join(dir, BaselineFile)
	}
	return filepath.Join(dir, ResultsFile)
}
