package lockspec

import (
	"bufio"
	"cmp"
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/lockchaos/simrun/internal/base/limits"
	"github.com/lockchaos/simrun/internal/redis/miniserver"
)

// Notes are what a dry run learns about a valid file.
type Notes struct {
	Warnings   []*Error // places that may not mean what their author meant
	FixedLease bool     // the lock ignores the scenario's lease
}

// DryRun takes, renews and releases the lock on an empty Redis. It finds the mistakes that would
// make simrun judge another lock than the author's. Whether the lock is safe is for the scenarios
// to say.
//
// DryRun runs the scripts in this process, so the caller must bound its memory. [Check] does that.
func DryRun(src []byte) (Notes, error) {
	return dryRun(src, time.Now().Add(limits.Script), func(int) {})
}

// rehearsal is the state of a dry run.
type rehearsal struct {
	*spec
	dryClient
	Notes
	server        *miniserver.Server
	holder, rival values
}

// dryLease is no round number, so an expiry that is a multiple of it comes from a placeholder.
const dryLease = 37 * time.Second

func dryRun(src []byte, deadline time.Time, before func(line int)) (Notes, error) {
	s, err := parse(src)
	if err != nil {
		return Notes{}, err
	}
	server, err := miniserver.New()
	if err != nil {
		return Notes{}, err
	}
	server.SetRate(1e-6) // on a slow machine, a short lease must not end between two steps
	conn, far := net.Pipe()
	server.Serve(far, miniserver.Options{})
	defer func() { _ = conn.Close() }()
	_ = conn.SetDeadline(deadline)

	r := &rehearsal{spec: s, server: server, dryClient: dryClient{conn, bufio.NewReader(conn), server.Mini, before}}
	r.holder = values{"lock:item", "holder-5e1f", dryLease, time.Now()}
	r.rival = values{"lock:item", "rival-c0de", dryLease, r.holder.now.Add(time.Millisecond)}
	r.FixedLease = !uses(s.acquire, "LEASE") && !uses(s.acquire, "SECONDS")
	for _, step := range slices.Concat(s.acquire, s.renew, s.release) {
		r.Warnings = append(r.Warnings, step.warnings...)
	}
	if s.permits >= maxHolders {
		r.warn(s.lines["permits"], "a run has at most %d clients, so none can exceed %d permits; test the same steps with a small number, such as 3", maxHolders, s.permits)
	}
	successes, err := r.alone()
	if err == nil {
		err = r.contended(successes)
	}
	if err == nil {
		r.checkBranches()
	}
	return r.Notes, err
}

func (r *rehearsal) warn(line int, format string, args ...any) {
	r.Warnings = append(r.Warnings, errorAt(line, format, args...))
}

func (r *rehearsal) stepsOf(action string) []step {
	return map[string][]step{"acquire": r.acquire, "renew": r.renew, "release": r.release}[action]
}

// alone plays one client, whose actions must all succeed.
func (r *rehearsal) alone() (map[string]attempt, error) {
	successes := map[string]attempt{}
	for _, action := range []string{"acquire", "renew", "release"} {
		if r.stepsOf(action) == nil {
			continue
		}
		a, err := r.attempt(r.stepsOf(action), r.holder)
		if action == "renew" && err == nil && !a.ok {
			a = r.renewLater(a)
		}
		switch {
		case err != nil:
		case !a.ok:
			err = r.failure(action, a)
		case action == "acquire":
			err = cmp.Or(r.checkGrant(a), r.checkToken(), r.checkUnit(a))
		case action == "renew":
			err = r.checkUnit(a)
		default:
			r.checkRelease(a)
		}
		if err != nil {
			return nil, err
		}
		successes[action] = a
	}
	return successes, nil
}

// renewLater repeats a refused renewal as time passes, since one in the instant of the acquire has
// nothing to change. The pauses double, because neither the lock's unit of time nor its real lease is
// known. It returns the first success, or else the refusal.
func (r *rehearsal) renewLater(refused attempt) attempt {
	for pause := time.Millisecond; pause < dryLease/2; pause *= 2 {
		if ttl := r.data.TTL(r.holder.key); !r.data.Exists(r.holder.key) || 0 < ttl && ttl <= pause {
			break
		}
		r.pass(pause)
		if a, err := r.attempt(r.renew, r.holder); err == nil && a.ok {
			return a
		}
	}
	return refused
}

// pass advances the clocks of Redis and of both clients.
func (r *rehearsal) pass(d time.Duration) {
	r.server.Jump(d)
	r.holder.now, r.rival.now = r.holder.now.Add(d), r.rival.now.Add(d)
}

// failure explains why an action of the only client failed.
func (r *rehearsal) failure(action string, a attempt) error {
	last, steps := a.last(), r.stepsOf(action)
	msg := action + " fails for the holder"
	if action == "acquire" {
		msg = "acquire fails although the lock is free"
	}
	if a.failedAt > 0 {
		return errorAt(a.failedAt, "%s: it reaches this line; write fail only in a branch that must not succeed", msg)
	}
	if last.script == "" {
		msg += fmt.Sprintf(": Redis replies %.80s", last.reply)
	} else {
		msg += fmt.Sprintf(": the script returns %.80s", last.reply)
	}
	hadNoEffect := !a.changed && action != "renew" && last.line == steps[len(steps)-1].line
	if hadNoEffect { // to declare this reply a success would hide the cause
		return errorAt(last.line, "%s%s", msg, cmp.Or(last.suspect(""), "; nothing changes in Redis, so check the key and the arguments"))
	}
	if !a.changed {
		msg += last.suspect("")
	}
	reply := last.reply
	if strings.EqualFold(last.words[0], "PUBLISH") { // it counts the subscribers
		reply = "any"
	}
	return errorAt(last.line, "%s; if the reply means success, %s", msg, last.remedy(strings.ReplaceAll(reply, r.holder.token, "TOKEN")))
}

func (r *rehearsal) checkGrant(a attempt) error {
	if n, _ := strconv.ParseInt(a.last().reply, 10, 64); r.fence && n < 1 {
		return errorAt(r.lines["fence"], "acquire replies %.40q, which is no fencing token; let it return a number above 0", a.last().reply)
	}
	if !r.data.Exists(r.holder.key) {
		return errorAt(r.lines["acquire"], "acquire does not create KEY; write KEY, in capitals and without a prefix, for the lock's key")
	}
	return nil
}

// checkToken looks for a sample value in the place of the token.
func (r *rehearsal) checkToken() error {
	if uses(r.acquire, "TOKEN") {
		return nil
	}
	line := r.lines["acquire"]
	if uses(r.release, "TOKEN") || uses(r.renew, "TOKEN") {
		return errorAt(line, "acquire never stores TOKEN, which later steps look for; write TOKEN for the value that names the holder")
	}
	for _, value := range r.contents(r.holder.key) {
		if slices.ContainsFunc(r.acquire, func(s step) bool { return hasQuoted(s.source, value) }) && !tokenName.MatchString(value) {
			return nil
		}
		if tokenName.MatchString(value) {
			return errorAt(line, `acquire never stores TOKEN, so every client stores %.40q; write TOKEN for a value of its own, or "1" for a fixed one`, value)
		}
	}
	if !r.storesTimes() && !r.bySections && r.permits <= 1 {
		r.warn(line, "acquire never stores TOKEN, so all clients look alike; if you mean a fixed value, put it in quotes")
	}
	return nil
}

// checkUnit looks for seconds in the place of milliseconds, and the reverse.
func (r *rehearsal) checkUnit(a attempt) error {
	last := a.last()
	switch ttl := r.data.TTL(r.holder.key); {
	case ttl.Round(dryLease) == 1000*dryLease && last.implicit:
		return errorAt(last.line, `the script takes ARGV[2] for seconds, but gets milliseconds; put it under "script:" with "args: TOKEN SECONDS"`)
	case ttl.Round(dryLease) == 1000*dryLease:
		r.warn(last.line, "the key lives for 1,000 leases; LEASE is in milliseconds, so use SECONDS with EX and EXPIRE")
	case ttl > 0 && ttl <= dryLease/1000 && slices.Contains(last.uses, "SECONDS"):
		r.warn(last.line, "the key lives for a thousandth of the lease; use LEASE with PX and PEXPIRE")
	}
	return nil
}

func (r *rehearsal) checkRelease(a attempt) {
	intended := r.bySections || r.claim || slices.Contains(r.accept, "release-leaves-key")
	if !intended && slices.Contains(r.contents(r.holder.key), r.holder.token) {
		r.warn(r.lines["release"], `the key still names the holder after release%s; if it stays on purpose, add "accept: release-leaves-key"`, a.last().suspect(""))
	}
}

// contended plays the actions that a lock should refuse. That also reaches the scripts' other branches.
func (r *rehearsal) contended(successes map[string]attempt) error {
	if err := r.fill(); err != nil {
		return err
	}
	for _, c := range []struct{ action, when string }{
		{"acquire", "the lock is taken"},
		{"renew", "another client holds the lock"}, {"release", "another client holds the lock"},
		{"renew", keyGone}, {"release", keyGone},
	} {
		if c.when == keyGone {
			r.clear()
		}
		a, err := r.attempt(r.stepsOf(c.action), r.rival)
		if err == nil && a.ok {
			err = r.checkSuccess(c.action, c.when, a, successes[c.action])
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// fill empties Redis, and gives each permit to a holder.
func (r *rehearsal) fill() error {
	r.clear()
	for i := range min(max(r.permits, 1), maxHolders) {
		if _, err := r.attempt(r.acquire, r.nthHolder(i)); err != nil {
			return err
		}
	}
	return nil
}

// checkBranches warns of a later branch of acquire that succeeds for the rival without taking the key.
// Such a branch tidies up after another client, so it also gets the key that a dead holder may leave:
// one without an expiry, whose lease is over.
func (r *rehearsal) checkBranches() {
	firstElse := slices.IndexFunc(r.acquire, step.isElse)
	if firstElse < 0 || r.fill() != nil {
		return
	}
	tokens := r.stores(r.holder)
	for range 2 {
		a, err := r.attempt(r.acquire, r.rival)
		took := a.changed && r.data.Exists(r.rival.key) && (!tokens || r.stores(r.rival))
		if err == nil && a.ok && !took && a.last().line > r.acquire[firstElse].line {
			r.warn(a.last().line, `this branch grants the lock, although it has not taken the key; if the try should fail here, add a line "fail" after this step`)
			return
		}
		r.do("PERSIST", r.holder.key)
		r.pass(2 * dryLease)
	}
}

const (
	keyGone    = "the key is gone"
	maxHolders = 200 // a scenario has no more clients
)

// checkSuccess examines an action that should have failed. If it had no effect for the rival, and
// its reply differs from the holder's, the author meant that reply as a refusal.
func (r *rehearsal) checkSuccess(action, when string, a, holders attempt) error {
	hadEffect := a.changed
	if action == "acquire" {
		if r.permits == 0 && r.stores(r.rival) && r.stores(r.holder) {
			if n := r.capacity(); n > 0 {
				return errorAt(r.lines["acquire"], `acquire admits %d holders; add "permits: %[1]d" for a semaphore, or "permits: 1" if that is a bug`, n)
			}
		}
		hadEffect = slices.ContainsFunc(r.contents(r.rival.key), func(s string) bool { return strings.Contains(s, r.rival.token) })
	}
	i := r.firstDifference(a, holders)
	if i < 0 {
		return nil
	}
	if hadEffect {
		if a.steps[i].reply == r.holder.token {
			r.warn(a.steps[i].line, "this step accepts any client's token; to compare it, %s", a.steps[i].remedy("TOKEN"))
		}
		return nil
	}
	got, success := a.steps[i], strings.ReplaceAll(holders.steps[i].reply, r.holder.token, "TOKEN")
	remedy := got.remedy(success)
	if action == "acquire" && r.fence {
		remedy = "reply 0 instead"
	} else if action == "acquire" && r.permits > 1 && success == "1" && got.reply == strconv.Itoa(r.permits+1) {
		remedy = got.remedy(fmt.Sprint("<= ", r.permits))
	}
	return errorAt(got.line, "%s replies %.40s when %s, and only nil and 0 mean failure; %s",
		action, strings.ReplaceAll(got.reply, r.holder.token, "the holder's token"), when, remedy)
}

// capacity adds holders to the two that are inside. It returns their number once the lock refuses
// one, or 0 if it does not.
func (r *rehearsal) capacity() int {
	for n := 2; n <= maxHolders; n++ {
		if a, err := r.attempt(r.acquire, r.nthHolder(n)); err == nil && !a.ok {
			return n
		}
	}
	return 0
}

func (r *rehearsal) nthHolder(n int) values {
	v := r.holder
	if n > 0 {
		v.token = strconv.Itoa(n) + v.token
	}
	return v
}

// firstDifference returns the index of the first step that succeeded by default but answered the two
// clients differently, or -1.
func (r *rehearsal) firstDifference(rivals, holders attempt) int {
	for i := range min(len(rivals.steps), len(holders.steps)) {
		a, b := rivals.steps[i], holders.steps[i]
		same := strings.ReplaceAll(a.reply, r.rival.token, "TOKEN") == strings.ReplaceAll(b.reply, r.holder.token, "TOKEN")
		if a.line == b.line && a.want.isDefault() && a.want.accepts(a.reply, r.rival) && !same {
			return i
		}
	}
	return -1
}
