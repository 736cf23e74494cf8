package pool

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/lockchaos/simrun/internal/base/limits"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/report/store"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
)

// Proofs records what the histories of earlier seeds show.
//
// A report shows the very run that failed, because a second run of its seed may differ. The
// parent picks that run when all seeds are in. Until then it holds the candidates: the first
// usable run, and the first run with each signature. Children encode no other history.
type Proofs struct {
	Any        bool
	Usable     bool // a run that is not unknown
	Signatures []string
}

// Add adds a run, and reports whether it shows something new.
func (p *Proofs) Add(run *verdict.Run) (isNew bool) {
	isNew = !p.Any || !p.Usable && run.Unknown == ""
	p.Any, p.Usable = true, p.Usable || run.Unknown == ""
	for name := range run.Explained {
		if !slices.Contains(p.Signatures, name) {
			p.Signatures, isNew = append(p.Signatures, name), true
		}
	}
	return isNew
}

// recordedFile is where a child leaves a history in its temporary folder. It may be unable to write anywhere else.
const recordedFile = "simrun-history.jsonl"

// attachHistory records a history in the child's temporary folder, or attaches it to the outcome. The lock may have
// left the child unable to write files. The history then goes to the parent too, if it fits.
func (o Order) attachHistory(got *Outcome, out engine.Outcome, temp string) {
	send := o.Proofs != nil && len(out.Events) > 0 && len(out.Events) <= maxEvents && o.Proofs.Add(&got.Run)
	if o.Record != "" {
		if err := Record(filepath.Join(temp, recordedFile), out); err != nil {
			got.Unrecorded, send = err.Error(), true
		}
	}
	if send {
		if data, err := encode(out); err == nil && len(data) < limits.Reply/2 {
			got.History = data
		}
	}
}

// collectHistory moves a history that a child has recorded to its place.
func (o Order) collectHistory(got *Outcome, temp string) {
	if o.Record == "" || got.Unrecorded != "" {
		return
	}
	data, err := os.ReadFile(filepath.Join(temp, recordedFile))
	if err == nil {
		err = Save(o.Record, data)
	}
	if err != nil {
		got.Unrecorded = err.Error()
	}
}

// acceptHistory is the parent's counterpart of attachHistory.
func (o Order) acceptHistory(got *Outcome) {
	switch {
	case got.History == nil:
	case o.Proofs != nil:
		o.Proofs.Add(&got.Run) // for the next child
	case Save(o.Record, got.History) == nil:
		got.Unrecorded = ""
	}
}

// Record writes the history of a run to a file.
func Record(file string, out engine.Outcome) error {
	data, err := encode(out)
	if err != nil {
		return fmt.Errorf("recording: %w", err)
	}
	return Save(file, data)
}

func encode(out engine.Outcome) ([]byte, error) {
	const usualLine = 200
	var b bytes.Buffer
	b.Grow(usualLine * len(out.Events)) // doubling would take three times the size of a long history
	err := history.Write(&b, out.Header, out.Events)
	return b.Bytes(), err
}

// Save writes an encoded history to a file, whole or not at all.
func Save(file string, data []byte) error {
	err := os.MkdirAll(filepath.Dir(file), 0o777)
	if err == nil {
		err = store.WriteBytes(file, data)
	}
	if err != nil {
		return fmt.Errorf("recording: %w", err)
	}
	return nil
}
