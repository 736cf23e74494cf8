package runner

import (
	"cmp"
	"fmt"
	"io"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/lockchaos/simrun/internal/base/text"
)

// Progress is how far a run has got.
type Progress struct {
	Phase string // such as "sweep"; empty for the scenarios
	Runs  int    // planned
	Ran   int    // done
	Long  string // the progress of a slow run; empty if there is none
	Done  bool   // there will be no more progress

	Notice string // is shown at once, and in place of the estimate, which it makes wrong
}

// timeLeft formats an estimate, no more exactly than it is known.
func timeLeft(d time.Duration) string {
	unit := time.Second
	if d >= 10*time.Minute {
		unit = time.Minute
	}
	return text.Duration(max(d.Round(unit), unit)) + " left"
}

// meter turns progress into text such as "84 %, 1 s left", at most once per interval.
type meter struct {
	interval time.Duration
	next     time.Time
	resumed  int // runs that were done before it began

	warm mark // the end of the first run, which also pays for probes and for the start of processes

	phase      string
	phaseBegan mark // the runs of one phase can take many times as long as those of another
}

// mark is a moment from which a pace counts. The zero value gives no estimate.
type mark struct {
	at  time.Time
	ran int
}

// pacePercent is the share of the runs that an estimate needs, unless they take a minute.
const pacePercent = 5

// left estimates the remaining time from the pace since the mark. It returns 0 if too little has run.
func (m mark) left(p Progress, now time.Time) time.Duration {
	paced, elapsed := p.Ran-m.ran, now.Sub(m.at)
	if m.at.IsZero() || paced <= 0 || 100*paced < pacePercent*p.Runs && elapsed < time.Minute {
		return 0
	}
	return time.Duration(float64(elapsed) / float64(paced) * float64(p.Runs-p.Ran))
}

func (m *meter) read(p Progress) (line string, due bool) {
	now := time.Now()
	switch {
	case p.Done:
		*m = meter{interval: m.interval}
		return "", false
	case m.next.IsZero():
		m.next, m.resumed = now.Add(m.interval), p.Ran
	case m.warm.at.IsZero() && p.Ran > m.resumed:
		m.warm, m.phase = mark{now, p.Ran}, p.Phase
	case !m.warm.at.IsZero() && p.Phase != m.phase:
		m.phaseBegan, m.phase = mark{now, p.Ran}, p.Phase
	}
	if now.Before(m.next) && p.Notice == "" {
		return "", false
	}
	m.next = now.Add(m.interval)
	line = fmt.Sprintf("%d %%", 100*int64(p.Ran)/int64(max(p.Runs, 1)))
	if left := cmp.Or(m.phaseBegan.left(p, now), m.warm.left(p, now)); left > 0 && p.Notice == "" {
		line += ", " + timeLeft(left)
	}
	if p.Phase != "" {
		line = p.Phase + ": " + line
	}
	if detail := cmp.Or(p.Notice, p.Long); detail != "" {
		line += "; " + detail
	}
	return line, true
}

// Status shows progress on one line of a terminal of the given width, and erases it at the end.
func Status(w io.Writer, width int) func(Progress) {
	m, shown := meter{interval: 200 * time.Millisecond}, 0
	return func(p Progress) {
		line, due := m.read(p)
		switch {
		case due:
			// A line that wraps cannot be overwritten.
			line = fmt.Sprintf("%-*.*s", shown, max(width-1, 1), line)
			shown = utf8.RuneCountInString(line)
			fmt.Fprint(w, "\r", line)
		case p.Done && shown > 0:
			fmt.Fprint(w, "\r", strings.Repeat(" ", shown), "\r")
			shown = 0
		}
	}
}

// Lines prints progress for output that is not a terminal. The pause between two lines doubles, so that
// the log stays short. It stays below the ten silent minutes after which some CI services end a job.
func Lines(w io.Writer) func(Progress) {
	const longest = 2 * time.Minute
	m := meter{interval: 2 * time.Second}
	return func(p Progress) {
		if line, due := m.read(p); due {
			fmt.Fprintln(w, line)
			if p.Notice == "" {
				m.interval = min(2*m.interval, longest)
			}
			m.next = time.Now().Add(m.interval)
		}
	}
}
