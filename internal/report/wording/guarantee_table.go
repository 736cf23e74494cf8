package wording

import (
	"cmp"
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/guarantee"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/reports/results"
)

// rowWords has the label of each row, and the words for the length of its fault.
var rowWords = map[results.FaultClass]struct{ label, length string }{
	results.LongWork:  {"long or hung work", "the work"},
	results.Block:     {"blocked event loop", "the block"},
	results.Pause:     {"process pause", "the pause"},
	results.Outage:    {"network outage", "the outage"},
	results.LateReply: {"one late reply", "the delay"},
	results.ClockJump: {"Redis's clock jumps", "a jump back"},
	results.Crash:     {label: "crash"},
	results.LostKey:   {label: "failover, eviction"},
}

// GuaranteeTable returns the heads and the rows of a guarantee, with three texts each. Older results have none.
func GuaranteeTable(g results.LockGuarantee) [][]string {
	if len(g.Columns) != 2 {
		return nil
	}
	table := [][]string{{"with one fault", g.Columns[0], g.Columns[1]}}
	for _, row := range g.Rows {
		holders := twoHolders(row, namesKind(g, row))
		if _, cancels := g.Limit(guarantee.Stop); cancels && row.Fault == results.Outage && row.TwoHolders == results.NotSeen {
			holders += " if work stops"
		}
		holders += text.Prefixed("; ", wrongData(row))
		table = append(table, []string{cmp.Or(rowWords[row.Fault].label, string(row.Fault)), holders, othersWait(row)})
	}
	return table
}

// namesKind reports whether an outage's row has its limit only from some kinds of outage.
func namesKind(g results.LockGuarantee, row results.GuaranteeRow) bool {
	isHigher := func(l results.Limit) bool { return l.Kind.IsOutage() && l.Data != nil && l.SafeMS > row.LimitMS }
	return row.Fault == results.Outage && row.TwoHolders != results.NotSeen && row.TwoHolders != results.NotMeasured && slices.ContainsFunc(g.Limits, isHigher)
}

// wrongData says from when a fault loses updates, if that is later than it gives two holders.
func wrongData(row results.GuaranteeRow) string {
	switch hasTwoHolders := row.TwoHolders == results.Beyond || row.TwoHolders == results.AtAnyTime; {
	case !hasTwoHolders, row.Fault == results.LongWork:
	case row.WrongData == results.NotSeen:
		return "no update lost"
	case row.WrongData == results.Beyond && row.DataLimitMS > row.LimitMS:
		return "wrong data beyond " + ExactMillis(row.DataLimitMS)
	}
	return ""
}

func twoHolders(row results.GuaranteeRow, namesKind bool) string {
	said, limit := "unknown", ExactMillis(row.LimitMS)
	if row.WithWork {
		limit += " with the work"
	}
	switch {
	case row.TwoHolders == results.Beyond:
		said = "beyond " + limit
	case row.TwoHolders == results.AtAnyTime && row.Fault == results.LostKey:
		said = "at any time"
	case row.TwoHolders == results.AtAnyTime:
		said = "however short"
	case row.TwoHolders == results.NotSeen && len(row.Also) > 0:
		return "through " + text.FewCauses(row.Also)
	case row.TwoHolders == results.NotSeen && row.LimitMS > 0:
		said = "not seen up to " + limit
	case row.TwoHolders == results.NotSeen:
		said = "not seen"
	}
	var details []string
	if namesKind {
		details = append(details, row.Kind.Noun())
	}
	if len(row.Through) > 0 {
		details = append(details, text.FewCauses(row.Through))
	}
	if len(details) > 0 {
		said += " (" + strings.Join(details, "; ") + ")"
	}
	return said + text.Prefixed(", or through ", text.FewCauses(row.Also))
}

func othersWait(row results.GuaranteeRow) string {
	said := "up to " + ExactMillis(row.WaitMS)
	switch {
	case row.OthersWait == "":
		return ""
	case row.OthersWait == results.Unbounded:
		said = "possibly for ever"
	case row.OthersWait == results.FromEnd && row.Fault == results.LongWork:
		said = "as long as it lasts"
	case row.OthersWait == results.FromEnd:
		said = rowWords[row.Fault].length + " plus " + said
	}
	return said + text.Prefixed("; longer through ", text.FewCauses(row.Longer))
}

// LimitNotes returns a line for each limit of the guarantee, and the command that replays it.
func LimitNotes(g results.LockGuarantee) []FixNote {
	var notes []FixNote
	for _, l := range g.Limits {
		said := "one holder at " + ExactMillis(l.SafeMS)
		switch {
		case l.Unknown != "" && l.Harm == "":
			said = "unknown: " + l.Unknown
		case l.Harm == check.LockedOut:
			said = "the next client never got the lock"
		case l.Kind == guarantee.Crash:
			said = "the next client waits for up to " + ExactMillis(l.SafeMS) + ", with its pause between tries"
		case l.Kind == guarantee.Eviction && l.Harm == "":
			said = "one holder"
		case l.Kind == guarantee.Eviction:
			said = "two holders"
		case l.Harm == check.TwoInside:
			said += ", two at " + ExactMillis(l.BreaksMS) + text.Prefixed(", with the fault ", l.Start) + text.Prefixed("; elsewhere unknown: ", l.Unknown)
		case l.Harm != "":
			said += ", and the lock stops it before " + ExactMillis(l.BreaksMS)
		}
		notes = append(notes, FixNote{Label: string(l.Kind), Text: said})
		if l.Replay != "" {
			notes = append(notes, FixNote{Text: l.Replay, IsCommand: true})
		}
		if d := l.Data; d != nil && d.Replay != "" && d.Replay != l.Replay {
			said = "right data at " + ExactMillis(d.SafeMS) + ", a lost update at " + ExactMillis(d.BreaksMS) + ", with the fault " + d.Start
			notes = append(notes, FixNote{Text: said}, FixNote{Text: d.Replay, IsCommand: true})
		}
	}
	return notes
}
