package wording

import (
	"time"

	"github.com/lockchaos/simrun/internal/base/text"
)

// requestNotes says how many requests of a single scenario gave up, and whether their callers learn of that.
func (v Review) requestNotes() []string {
	if len(v.Items) != 1 || v.Alone || v.Items[0].Cell.Requests == nil {
		return nil
	}
	requests := v.Items[0].Cell.Requests
	said := text.Number(requests.GaveUp) + " of " + text.Count(requests.All, "request") + " gave up"
	if requests.Final < requests.GaveUp {
		said += ", and simrun repeated them"
	}
	if t := v.Probed; t != nil && t.GivesUp > 0 {
		said += "; a caller waits for " + t.OwnTimeout()
		if time.Duration(t.GivesUp) < v.MaxWork {
			said += ", which is shorter than your work of " + text.Duration(v.MaxWork)
		}
	}
	if !requests.Unreported {
		return []string{said}
	}
	return []string{said, "the handler then returns no error, although it has not run its work; if its caller takes that for success, the work is dropped"}
}
