package moment

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/lockchaos/simrun/internal/history"
)

// Point is where a fault begins: some time after the nth step of one kind of a client. A time alone would not do,
// because the last check and the write share an instant.
type Point struct {
	Client string
	Step   history.Kind
	Nth    int
	After  time.Duration

	Text       string        // such as "just before its SET"
	SinceEntry time.Duration // negative before it
	Phase      Phase
	IsCrowded  bool // another client has not left yet
	Message    Message
	Command    string // of that message, in upper case
	Result     string // the form of its reply
	OfService  bool   // that command is not the lock's
	Server     int    // which gets it, if there are several
}

// Phase is a part of a hold.
type Phase int

// The phases.
const (
	Acquiring Phase = iota
	Working
	Writing // from the last check on
	Releasing
)

// Message says what is about to travel at a point.
type Message int

// The values of [Point].Message.
const (
	NoMessage Message = iota
	Request
	Reply
)

// steps has the text of each step at which a fault begins. Each is also a mark from which the other points count.
var steps = map[history.Kind]string{
	history.Waiting:       "", // only a mark
	history.Acquired:      "when its acquire returns",
	history.Entered:       "at entry",
	history.Read:          "when it reads the data",
	history.Reentered:     "when it enters once more",
	history.InnerReleased: "when it releases an inner entry",
	history.Extended:      "when it has extended its lease",
	history.Checked:       "just after its last check",
	history.Noticed:       "when it learns of its loss",
	history.Wrote:         "when its write is accepted",
	history.Releasing:     "when it begins to release",
}

// mostRequests bounds the different requests of one phase, at each server.
const mostRequests = 24

// request is a command of the holder.
type request struct {
	*history.Event
	phase Phase
	left  int64 // of the lease, when it was sent
}

// pointsOf returns the points of a hold, in the order of time.
func pointsOf(header history.Header, events []history.Event, entry int, paces []Renewal) []Point {
	marks, requests, all := scan(header, events, entry)
	entered := events[entry].At
	at := func(t int64) Point {
		i, _ := slices.BinarySearchFunc(marks, time.Duration(t-entered+1), func(p Point, d time.Duration) int { return cmp.Compare(p.SinceEntry, d) })
		p := marks[max(i-1, 0)]
		p.After, p.SinceEntry = max(time.Duration(t-entered)-p.SinceEntry, 0), time.Duration(t-entered)
		return p
	}
	workEnd := int64(math.MaxInt64)
	if i := slices.IndexFunc(all, func(p Point) bool { return p.Phase > Working }); i >= 0 {
		workEnd = entered + int64(all[i].SinceEntry)
	}
	beginsPace := func(q request) bool {
		return slices.ContainsFunc(paces, func(r Renewal) bool {
			return (r.At - time.Duration(q.At-entered)).Abs() <= time.Duration(burstOf(header))
		})
	}
	for _, chosen := range choose(requests, burstOf(header), workEnd, beginsPace) {
		const moment = int64(5 * time.Microsecond) // less than any usual latency
		sent := chosen.SentAt()
		before := at(sent)
		if before.After > time.Duration(moment) { // otherwise the step itself sends it
			before = at(sent - moment)
		} else {
			before.After = 0
		}
		all = slices.DeleteFunc(all, func(p Point) bool {
			return p.Message == NoMessage && before.After == 0 && p.Step == before.Step && p.Nth == before.Nth
		})
		all = append(all, chosen.point(before, Request), chosen.point(at(chosen.At+moment), Reply))
	}
	for _, e := range events[:entry] {
		for i := range all {
			all[i].IsCrowded = all[i].IsCrowded || e.Kind == history.Left && e.Client != events[entry].Client && all[i].SinceEntry <= time.Duration(e.At-entered)
		}
	}
	slices.SortStableFunc(all, func(a, b Point) int { return cmp.Compare(a.SinceEntry, b.SinceEntry) })
	return all[:min(len(all), maxPoints-1)]
}

// burstOf returns the time within which requests belong together, as those of one renewal do.
func burstOf(header history.Header) int64 { return 10 * header.Latency }

// scan returns all steps of the holder's process, and the requests and the points at steps of its one hold.
func scan(header history.Header, events []history.Event, entry int) (marks []Point, requests []request, atSteps []Point) {
	thread, section := events[entry].Client, events[entry].Section
	holder, counts, tried := history.Process(thread), map[history.Kind]int{}, map[history.Kind]bool{}
	phase, isInHold, isDone, due := Acquiring, false, false, int64(0)
	for i := range events {
		e := &events[i]
		if history.Process(e.Client) != holder {
			continue
		}
		if e.Kind == history.Waiting && e.Client == thread {
			isInHold = e.Section == section
		}
		isDone = isDone || e.Kind == history.Done && e.Client == thread
		if text, isStep := steps[e.Kind]; isStep {
			counts[e.Kind]++
			isOwn := isInHold && e.Client == thread
			if isOwn {
				phase = max(phase, phaseFrom[e.Kind])
			}
			mark := Point{Client: holder, Step: e.Kind, Nth: counts[e.Kind], Text: text, SinceEntry: time.Duration(e.At - events[entry].At), Phase: phase}
			marks = append(marks, mark)
			if isEntry := e.Kind == history.Acquired && mark.SinceEntry == 0; isOwn && text != "" && !tried[e.Kind] && !isEntry {
				atSteps, tried[e.Kind] = append(atSteps, mark), true
			}
		}
		isRequest := e.Kind == history.Command || e.Kind == history.OtherCommand && !isDone
		if isInHold && isRequest && !history.Housekeeping(e.Detail) {
			requests = append(requests, request{e, phase, due - e.SentAt()})
		}
		if life, sets := leaseSetBy(header, e); sets {
			due = e.At + life
		}
	}
	return marks, requests, atSteps
}

var phaseFrom = map[history.Kind]Phase{history.Entered: Working, history.Checked: Writing, history.Noticed: Writing, history.Releasing: Releasing}

// chosenRequest is a request with the words that distinguish it from its likes.
type chosenRequest struct {
	request
	which, when string
}

// choose returns the requests that get points. Of many like polls or renewals, those are the first and the last, which
// may be the poll that gets the lock. Of renewals, they are also:
//   - the last that the work needs, where the shortest fault lasts until the write;
//   - the one with least time left;
//   - the one before that, after which a jump of the clock does most harm;
//   - the first at each pace.
func choose(requests []request, burst, workEnd int64, beginsPace func(request) bool) (chosen []chosenRequest) {
	type likeness struct {
		phase                 Phase
		server                int
		command, keys, result string
	}
	groups, counts := map[likeness][]request{}, map[likeness]int{}
	for _, q := range requests {
		like, ofPhase := likeness{q.phase, q.Server, strings.TrimSuffix(q.Detail, "sha"), q.Keys, q.Result}, likeness{phase: q.phase, server: q.Server}
		if groups[like] == nil && counts[ofPhase] == mostRequests {
			continue
		}
		if groups[like] == nil {
			counts[ofPhase]++
		}
		groups[like] = append(groups[like], q)
	}
	for _, likes := range slices.SortedFunc(maps.Values(groups), func(a, b []request) int { return cmp.Compare(a[0].Seq, b[0].Seq) }) {
		weakest, needed, last := 0, 0, len(likes)-1
		for i, q := range likes {
			if q.SentAt()+q.left+2*burst < workEnd { // a rival needs some round trips
				needed = i
			}
			if q.left < likes[weakest].left-max(burst, likes[weakest].left/200) {
				weakest = i
			}
		}
		for i, q := range likes {
			switch isFirst := q.At-likes[0].At <= burst && i < mostRequests; {
			case isFirst && (last == 0 || q.phase != Working):
				chosen = append(chosen, chosenRequest{request: q})
			case isFirst:
				chosen = append(chosen, chosenRequest{q, "first ", ""})
			case q.phase == Acquiring && i == last:
				chosen = append(chosen, chosenRequest{q, "last ", ""})
			case q.phase != Working:
			case i == weakest:
				chosen = append(chosen, chosenRequest{q, "", ", with least of the lease left"})
			case i == last:
				chosen = append(chosen, chosenRequest{q, "last ", ""})
			case i == needed:
				chosen = append(chosen, chosenRequest{q, "", ", the last that the work needs"})
			case i == weakest-1:
				chosen = append(chosen, chosenRequest{q, "", ", before the longest gap"})
			case beginsPace(q):
				chosen = append(chosen, chosenRequest{q, "", ", at a new pace"})
			}
		}
	}
	return chosen
}

var phaseTexts = map[Phase]string{Acquiring: "before the work", Working: "during the work", Writing: "after the work", Releasing: "after the work"}

func (q chosenRequest) point(p Point, m Message) Point {
	p.Phase, p.Message, p.Command, p.OfService, p.Server = q.phase, m, strings.ToUpper(q.Detail), q.Kind == history.OtherCommand, q.Server
	p.Result = q.Result
	relation := "just before"
	if m == Reply {
		relation = "during the reply to"
	}
	p.Text = fmt.Sprintf("%s its %s%s %s%s", relation, q.which, p.Command, phaseTexts[q.phase], q.when)
	if q.Server > 0 {
		p.Text += fmt.Sprint(", at server ", q.Server)
	}
	return p
}

// Repeats reports whether the holder does the same at two points, whatever time its lease has left.
func (p Point) Repeats(other Point) bool {
	if p.Message == NoMessage || p.Phase == Working { // only the text distinguishes the steps, and the renewals
		return p.Text == other.Text && p.Phase == other.Phase
	}
	isSameRequest := p.Command == other.Command && p.Result == other.Result && p.OfService == other.OfService && p.Server == other.Server
	return isSameRequest && p.Message == other.Message && p.Phase == other.Phase
}
