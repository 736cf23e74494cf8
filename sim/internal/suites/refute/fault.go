package main

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/reports/results"
)

// fault is the first entry of a scenario's faults.
type fault struct {
	yaml        string
	length      time.Duration // for which it can hold clients up; 0 if it is over at once
	withinLimit bool          // the row promises one holder
}

// form is a fault without a victim and a moment. Its parameters have LENGTH for the length, and a|b for a choice.
type form struct{ name, params string }

var (
	jumpAhead = form{"clock-jump", "by: LENGTH"}
	jumpBack  = form{"clock-jump", "by: -LENGTH"}
)

var forms = map[results.FaultClass][]form{
	results.LongWork: {{"hang", "for: LENGTH"}},
	results.Pause:    {{"pause", "for: LENGTH"}},
	results.Outage: {
		{"partition", "for: LENGTH"},
		{"partition", "for: LENGTH, mode: retransmit"},
		{"partition", "for: LENGTH, direction: downstream"},
		{"partition", "for: LENGTH, direction: both|upstream"},
		{"partition", "for: LENGTH, direction: both|upstream|downstream, mode: drop"},
		{"toxic", "for: LENGTH, type: reset_peer, stream: upstream|downstream"},
		{"toxic", "for: LENGTH, type: timeout, stream: upstream|downstream"},
		{"refuse", "for: LENGTH, error: MISCONF|OOM|READONLY|BUSY|LOADING|NOAUTH|CLUSTERDOWN"},
		{"client-pause", "for: LENGTH"},
		{"redis-restart", "for: LENGTH, data: kept"},
		{"message", "do: delay, by: LENGTH"},
		{"message", "do: reset|error, part: request|reply"},
		{"reset|reply-lost|client-kill|script-flush", ""},
	},
	results.LateReply: {{"message", "do: delay, by: LENGTH, part: reply"}},
	results.ClockJump: {jumpAhead, jumpAhead, jumpBack},
	results.Crash:     {{"crash", ""}},
	results.LostKey: {
		{"delete", "keys: lock|all"},
		{"failover", "lag: 1ms|1s|1m, old: dies|hangs|replica"},
		{"redis-restart", "for: 1ms, data: lost"},
	},
}

// drawFault draws a fault of the workload's row. calm is the workload's history without a fault.
func (w workload) drawFault(d dice, calm []history.Event) fault {
	form := pick(d, forms[w.row.Fault]...)
	f := fault{withinLimit: promisesExclusion(w.row)}
	testsOnlyWait := !f.withinLimit || w.room <= 0 || promisesWait(w.row) && d.oneIn(4)
	switch {
	case !strings.Contains(form.params, "LENGTH"):
	case w.row.Fault == results.LongWork && w.room <= 0 && f.withinLimit && d.oneIn(2): // the work alone reaches the limit
		return f
	case form == jumpBack || testsOnlyWait:
		f.length = pick(d, d.short(w.lease()), d.uniform(w.lease()), w.lease()+d.uniform(w.lease()/2), d.uniform(usualLeases*w.lease()))
		f.withinLimit = f.withinLimit && (form == jumpBack || f.length <= w.room)
	default:
		f.length = d.towards(w.room)
	}
	choose := func(choices string) string { return pick(d, strings.Split(choices, "|")...) }
	var params []string
	for param := range strings.SplitSeq(strings.ReplaceAll(form.params, "LENGTH", f.length.String()), ", ") {
		if key, values, ok := strings.Cut(param, ": "); ok {
			params = append(params, key+": "+choose(values))
		}
	}
	spec, _ := chaos.Lookup(choose(form.name))
	f.yaml = fmt.Sprintf("%s: {%s}", spec.Name, strings.Join(append(params, w.drawAim(d, spec, calm)...), ", "))
	if form == jumpAhead {
		f.length = 0
	}
	return f
}

// drawAim returns the keys that say whom a fault hits, and when.
func (w workload) drawAim(d dice, spec *chaos.Spec, calm []history.Event) (keys []string) {
	isMessage := spec.Name == "message"
	e := drawEvent(d, calm, isMessage)
	atCommand := isMessage || spec.Target && isCommand(e) && d.oneIn(4)
	victim, servers := e.Client, fmt.Sprint(max(e.Server, 1))                   // a step of a client has no server
	if hitsRelease := w.sections > 1 && !isMessage && d.oneIn(2); hitsRelease { // and so what the next hold begins with
		keys, victim = append(keys, "on: releasing"), "A"
	} else if atCommand {
		keys = append(keys, fmt.Sprintf("on: command, command: %s, nth: %d", e.Detail, ordinal(e, calm)))
	} else {
		keys = append(keys, fmt.Sprint("at: ", w.drawTimeNear(d, e)))
		servers = pick(d, "any", "any", "majority", "all")
		if d.oneIn(8) {
			victim = fmt.Sprintf("%c", 'A'+d.IntN(len(w.arrivals)+1))
		} else if spec.Name != "crash" && d.oneIn(5) {
			victim = "all"
		}
	}
	if spec.Target {
		keys = append(keys, "client: "+victim)
	}
	if w.servers > 1 && spec.Aims() {
		keys = append(keys, "server: "+servers)
	}
	return keys
}

// drawTimeNear returns a time before a request is sent, while it or its reply travels, or further from the event.
func (w workload) drawTimeNear(d dice, e history.Event) time.Duration {
	const instant = 5 * time.Microsecond
	at, sent := time.Duration(e.At), time.Duration(min(e.SentAt(), e.At))
	near := pick(d, sent-instant, sent-instant, at-instant, at+instant, at-d.short(w.work), at+d.short(w.work), at+d.uniform(w.work))
	return max(near, 0).Truncate(time.Microsecond)
}

func isCommand(e history.Event) bool {
	return e.Kind == history.Command || e.Kind == history.OtherCommand
}

// drawEvent first draws a sort of event, so that the many polls do not crowd out the one release.
func drawEvent(d dice, calm []history.Event, onlyCommands bool) history.Event {
	steps := []history.Kind{history.Entered, history.Renewed, history.Checked}
	candidates := slices.DeleteFunc(slices.Clone(calm), func(e history.Event) bool {
		return e.Client == "" || !isCommand(e) && (onlyCommands || !slices.Contains(steps, e.Kind))
	})
	// Most harm needs a holder with a rival, and a command that Redis applies.
	if ofFirst := appliedOfFirstHolder(candidates, calm); len(ofFirst) > 0 && !d.oneIn(3) {
		candidates = ofFirst
	}
	var sorts [][4]string
	bySort := map[[4]string][]history.Event{}
	for _, e := range candidates {
		sort := [4]string{string(e.Kind), e.Detail, e.Call, e.Reply}
		if bySort[sort] == nil {
			sorts = append(sorts, sort)
		}
		bySort[sort] = append(bySort[sort], e)
	}
	return pick(d, bySort[pick(d, sorts...)]...)
}

func appliedOfFirstHolder(events, calm []history.Event) []history.Event {
	first := slices.IndexFunc(calm, func(e history.Event) bool { return e.Kind == history.Entered })
	return slices.DeleteFunc(slices.Clone(events), func(e history.Event) bool {
		return first < 0 || e.Client != calm[first].Client || chaos.Greets(e.Detail) || e.Reply == "error"
	})
}

// ordinal counts the commands of the same name, client and server up to this one.
func ordinal(command history.Event, calm []history.Event) (n int) {
	for _, e := range calm[:command.Seq] {
		if isCommand(e) && e.Detail == command.Detail && e.Client == command.Client && e.Server == command.Server {
			n++
		}
	}
	return n
}
