//go:build ci

package site

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/redis/go-redis/v9/logging"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/playground"
	"github.com/lockchaos/simrun/sim/internal/runner/pool"
	"github.com/lockchaos/simrun/sim/internal/strategy/lockspec"
	"github.com/lockchaos/simrun/sim/internal/world/bubble"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
)

const plain = "retry: 1s\nacquire: SET KEY TOKEN NX PX LEASE\nrelease: DEL KEY"

func TestHistoriesAreEqualEverywhere(t *testing.T) {
	t.Parallel()
	dir, page := publish(t)
	logging.Disable() // go-redis logs each refused connection
	var requests []playground.Request
	var native []string
	for _, name := range strings.Fields("expiry gc-pause pause-before-write connection-reset clock-jump reply-lost redis-restart-kept failover check-then-delete busy-pool") {
		sc, err := scenarios.Load(name)
		must(t, err)
		for _, preset := range lockspec.Presets() {
			if !slices.Contains([]string{"set-nx", "redis-py", "native", "redisson", "guarded", "fenced"}, preset.Name) {
				continue
			}
			lock, err := lockspec.Parse(playground.LockFile, []byte(preset.Text))
			must(t, err)
			player := &pool.Player{Host: bubble.In(t)}
			order := pool.Order{Traits: player.Probe(lock)}
			for seed := uint64(1); seed <= 2; seed++ { // the second may rest, and the first then decides
				_, out := player.Decide(engine.Job{Scenario: sc, Strategy: lock, Seed: seed, Record: true}, order)
				native = append(native, history.Hash(out.Header, out.Events)[:16])
				requests = append(requests, playground.Request{Op: "show", Setup: playground.Setup{Lock: preset.Text, Scenario: name, Seed: seed}})
			}
		}
	}

	p := visit(t, page, 1280)
	p.eval(`import("./engine.js").then(async ({ Engine, download }) => {
		$("#stop").click();
		const engine = new Engine(download(() => {})), { signal } = new AbortController();
		window.hashes = await Promise.all(%s.map((r) => engine.ask("show", r, signal).then((run) => run.hash, String)));
	})`, literal(requests))
	script, err := filepath.Abs("testdata/node.js")
	must(t, err)
	node := exec.CommandContext(p.ctx, testneeds.Program(t, "node"), script)
	node.Dir, node.Stdin, node.Stderr = dir, strings.NewReader(literal(requests)), os.Stderr
	inNode, err := node.Output()
	if err != nil {
		t.Fatalf("%v:\n%s", err, inNode) // Go's runtime writes its crash there
	}
	p.until("window.hashes")

	for place, list := range map[string]string{"Node": string(inNode), "Chromium": p.eval("JSON.stringify(hashes)")} {
		var hashes []string
		if must(t, json.Unmarshal([]byte(list), &hashes)); len(hashes) != 10*6*2 {
			t.Fatalf("%s played %d runs", place, len(hashes))
		}
		for i, hash := range hashes {
			if hash != native[i] {
				t.Errorf("%s gives %s, a native run %s: %s", place, hash, native[i], literal(requests[i]))
			}
		}
	}
}

// simrunPlay builds simrun into a folder, and lets it serve the site until the test ends.
func simrunPlay(t *testing.T) (bin, page string) {
	built(t)
	bin = t.TempDir()
	must(t, exec.Command("go", "build", "-o", bin, module+"/cmd/simrun").Run())
	cmd := exec.Command(filepath.Join(bin, "simrun"), "play")
	cmd.Dir, cmd.Stderr = bin, t.Output()
	out, err := cmd.StdoutPipe()
	must(t, err)
	must(t, cmd.Start())
	t.Cleanup(func() { must(t, errors.Join(cmd.Process.Signal(os.Interrupt), cmd.Wait())) })
	if _, err := fmt.Fscanf(out, "The playground is at %s", &page); !strings.HasPrefix(page, "http://127.0.0.1:") {
		t.Fatalf("simrun play serves at %q: %v", page, err)
	}
	return bin, page
}

func TestVisitorBreaksMendsAndShares(t *testing.T) {
	t.Parallel()
	bin, page := simrunPlay(t)
	p := visit(t, page, 1280)
	p.expect("#harm", "wrong data")

	// The editor indents the steps.
	const script = "retry: 1s\nacquire: |\nSET KEY TOKEN NX PX LEASE\nrelease: |\nif redis.call('get', KEYS[1]) ~= ARGV[1] then return 0 end\n"
	p.typeLock(script + "return redis.cal('del', KEYS[1])")
	p.expect("#mistake", "Line 6")
	p.typeLock(script + "return redis.call('del', KEYS[1])")
	p.expect("#picture", "two holders")
	p.click(".step.is-key")
	p.expect("#timeline .tl-readout", "enters")
	p.replay(bin)
	p.until("/breaks/i.test($('#finding-work').textContent)")
	p.expect("#finding-work", "breaks at those from 3")
	p.set("#slider-work", "20000")
	p.expect("#verdict", "passed")
	p.set("#slider-work", "50000")
	p.set("#seed", "7")
	p.expect("#harm", "wrong data")
	p.replay(bin)
	link, hash, steps := p.copied("#copy-link"), p.text("#hash"), p.text("#steps")

	p.click("#use-mend")
	p.expect("#verdict", "passed")
	p.until("$('#found-limit li')")
	p.click("#search")
	p.click("#found button")
	p.click("#stop-search")
	p.expect("#command", "playground-scenario.yaml")
	p.replay(bin)

	colleague := visit(t, link, 400)
	colleague.expect("#hash", hash)
	colleague.expect("#steps", steps)
	if got := colleague.eval("[$('#notice').hidden, $('#slider-work').value, document.documentElement.scrollWidth <= 400, $('#result').offsetTop < 400]"); got != "true,50000,true,true" {
		t.Errorf("no notice, slider, fits the screen, verdict first: %s", got)
	}
	colleague.eval("location = %q", p.copied("#copy-link"))
	colleague.until("!$('#slider-work')")
	colleague.expect("#hash", p.text("#hash"))
}

func TestRepairsLeadToALockWithoutDefects(t *testing.T) {
	t.Parallel()
	_, page := publish(t)
	p := visit(t, page, 1280)
	p.expect("#harm", "wrong data")
	p.typeLock("retry: 500ms\nrelease: DEL KEY\nacquire: |\nSETNX KEY TOKEN\nEXPIRE KEY 30")
	p.expect("#causes", "no-renewal")
	p.until("/ignores/.test($('#finding-lease').textContent)")
	for repairs := 1; ; repairs++ {
		p.until("$('#use-mend, #no-mend')")
		p.expect("#offer", "Apply this change")
		t.Log(p.text("#causes li"), p.text("#offer span"))
		p.click("#use-mend")
		p.until("$('#defects-left') || /Stopped/.test($('#tally').textContent)")
		if tally := p.text("#tally"); strings.Contains(tally, "Stopped") {
			t.Fatal(tally)
		}
		left := p.text("#defects-left")
		if t.Log(left); strings.HasPrefix(left, "No defects") {
			break
		}
		if repairs == 10 {
			t.Fatalf("after ten repairs: %s", p.text("#found-defect"))
		}
		p.click("#found-defect button")
		p.expect("#causes li", "Defect")
	}
	p.expect("#found-limit", "paused-holder")
	if lock := p.eval("$('#lock').value"); strings.Contains(lock, "SETNX") || strings.Contains(lock, "DEL KEY") {
		t.Errorf("the page calls this lock sound:\n%s", lock)
	}
}

// On a slow machine any run can outlast the page's timer, so a run that advances must restart it.
func TestAnAdvancingRunRestartsTheTimer(t *testing.T) {
	t.Parallel()
	// A key without an expiry stays, and the waiters then send 50,000 commands.
	const lock = "retry: 500ms\nrelease: DEL KEY\nrenew: PEXPIRE KEY LEASE\nacquire: |\n  SETNX KEY TOKEN\n  EXPIRE KEY 30"
	_, page := publish(t)
	p := visit(t, page+"#scenario=expiry&seed=1&lock=acq", 1280)
	p.expect("#verdict", "mistake") // so the page has no runs of its own
	p.eval(`import("./engine.js").then(async ({ Engine, download }) => {
		const engine = new Engine(download(() => {})), { signal } = new AbortController(), startTimer = setTimeout;
		await engine.ask("mends", %[1]s, signal);
		window.timers = 0;
		window.setTimeout = (...args) => (timers++, startTimer(...args));
		return (await engine.ask("judge", %[1]s, signal)).harm;
	}).catch(String).then((end) => window.end = end)`, literal(playground.Setup{Lock: lock, Scenario: "late-grant"}))
	p.until("window.timers > 1 || window.end")
	if p.eval("window.timers > 1") != "true" {
		t.Errorf("the run had one timer from its start to its end: %s", p.eval("end"))
	}
}

func TestThePageSaysOnlyWhatItHasRun(t *testing.T) {
	t.Parallel()
	_, page := publish(t)
	p := visit(t, page, 1280)
	p.expect("#harm", "wrong data")
	p.set("#slider-lease", "55000")
	p.expect("#story", "your numbers")

	p.set("#slider-lease", "30000")
	p.typeLock("retry: 500ms\nrelease: DEL KEY\nacquire: SET KEY TOKEN PX LEASE")
	p.expect("#causes li", "without NX")
	p.until("$('#use-mend, #no-mend')")
	p.click("#use-mend")
	p.until("/NX/.test($('#lock').value)")

	open := func(preset, scenario string) {
		p.set("#preset", preset)
		p.until("/done/.test($('#result').dataset.state)")
		p.eval("$('#result').dataset.state = '', location.hash = new URLSearchParams({scenario: %q, lock: $('#lock').value, seed: 1})", scenario)
	}
	open("watchdog", "partition")
	p.until("/breaks/i.test($('#finding-lease').textContent)")
	p.expect("#finding-lease", "values tested")
	for _, scenario := range []string{"failover", "redis-restart"} {
		open("fenced", scenario)
		if p.expect("#causes", "lost-key"); strings.Contains(p.text("#causes"), "eviction off") {
			t.Errorf("%s: %s", scenario, p.text("#causes"))
		}
	}

	open("watchdog", "failover") // fencing tokens lose the same sale
	p.expect("#harm", "wrong data")
	p.until("$('#use-mend, #no-mend')")
	p.expect("#offer", "not a defect")

	open("watchdog", "gc-pause")
	p.expect("#harm", "two holders")
	if damage := p.text("#damage"); strings.Count(damage, "critical section") != 1 {
		t.Errorf("the damage is: %s", damage)
	}
	p.eval("navigator.clipboard.writeText = (text) => window.clip = text")
	if link := p.eval(`$('#slider-lease').value = 44000, $('#slider-lease').oninput(), $('#copy-link').click(), clip`); !strings.Contains(link, "44") {
		t.Errorf("during a run with a lease of 44 s, the link is %s", link)
	}

	open("capped", "expiry")
	p.expect("#verdict", "")
	p.set("#slider-work", "90000")
	p.expect("#verdict", "not test")
	p.until("/Breaks|breaks|None/.test($('#finding-lease').textContent)")
	if tested := p.eval("document.querySelectorAll('#slider-lease + .tried :is(.is-holds, .is-broken)').length"); tested == "0" {
		p.expect("#finding-lease", "None of")
	} else {
		p.expect("#finding-lease", tested+" values tested")
	}
}

func TestALongFirstRunIsNoDownload(t *testing.T) {
	t.Parallel()
	_, page := publish(t)
	p := visit(t, page+"#scenario=expiry&seed=1&work=90000&lease=60000&lock="+url.QueryEscape(strings.Replace(plain, "1s", "1ms", 1)), 1280)
	p.until("!/Loading/.test($('#verdict').textContent)")
	if got := p.text("#verdict"); got != "Running…" {
		t.Errorf("after the download, the page says %q", got)
	}
}

// replay runs the page's command with the simrun in bin, and compares the histories.
func (p tab) replay(bin string) {
	p.Helper()
	cmd := exec.Command("sh", "-c", p.copied("#copy-command")+" -out out")
	cmd.Dir, cmd.Env = p.TempDir(), append(os.Environ(), "PATH="+bin)
	out, _ := cmd.CombinedOutput() // a broken lock exits with 1
	files, _ := fs.Glob(os.DirFS(cmd.Dir), "out/*/*/history.jsonl")
	if len(files) != 1 {
		p.Fatalf("the command wrote %d histories: %s", len(files), out)
	}
	h, events, err := history.ReadFile(filepath.Join(cmd.Dir, files[0]))
	must(p.T, err)
	p.expect("#hash", history.Hash(h, events)[:16])
	if harm := p.text("#harm"); !strings.Contains(strings.ToLower(string(out)), harm) {
		p.Errorf("the page says %s, the command:\n%s", harm, out)
	}
}

func TestPageSurvivesBadLinks(t *testing.T) {
	t.Parallel()
	files := built(t)
	// This server lets the browser unpack the simulator.
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.HasSuffix(r.URL.Path, ".gz") {
			w.Header().Set("Content-Encoding", "gzip")
		}
		files.ServeHTTP(w, r)
	}))
	t.Cleanup(server.Close)
	p := visit(t, server.URL+"/#scenario=expiry&lock=acq", 1280)
	p.expect("#notice", "missing")
	follow := func(lock, more string) {
		p.eval("$('#result').dataset.state = '', location.hash = %q", "scenario=crash&seed=1&lock="+url.QueryEscape(lock)+more)
	}
	const markup = "</text></svg><img/id=injected>"
	for _, c := range []struct{ lock, more, selector, want string }{
		{plain, "&lease=1e99", "#notice", "fits no slider"},
		{plain, "&scenario=nonsense", "#notice", "unknown"},
		{plain, "&run=0123", "#notice", "differs"},
		{strings.Repeat("x", 200_000), "", "#notice", "too long"},
		{markup + ": 1", "", "#mistake", markup},
		{"retry: 1s\nacquire: SET KEY TOKEN NX PX LEASE\nrelease: |\n  RPUSH " + markup + " 1\n  DEL KEY", "", "#proof", markup},
		{plain + "\nrenew: |\n  local s = 'x'\n  while true do s = s .. s end", "", "#reason", "memory"},
	} {
		follow(c.lock, c.more)
		if p.expect(c.selector, c.want); p.eval("$('#injected')") != "null" {
			t.Fatalf("%q became markup", c.lock)
		}
	}
	follow(plain+"\nrenew: |\n  while true do end\n  return 1", "")
	p.expect("#reason", "loop")
	p.click("#again")
	p.click("#stop")
	p.expect("#verdict", "Stopped")
	follow(plain, "")
	p.expect("#harm", "ok")
}

// TestSpeed prints times, from the page's own clock. Each change interrupts the search for a fix.
func TestSpeed(t *testing.T) {
	if !*measure {
		t.Skip("make bench-playground runs this test")
	}
	size := 0
	for _, content := range built(t) {
		size += len(content)
	}
	t.Logf("download: %d bytes", size)
	_, page := publish(t)
	p := visit(t, page, 1280)
	p.expect("#harm", "wrong data")
	t.Logf("first verdict: %s ms", p.eval("Math.round(performance.now())"))
	p.eval(`addEventListener("input", () => window.began = performance.now(), true),
		new MutationObserver(() => window.took = Math.round(performance.now() - began)).observe($("#hash"), { childList: true })`)
	var times []int
	note := func(change string) {
		p.until("$('#result').dataset.state == 'done'")
		ms, err := strconv.Atoi(p.eval("took"))
		must(t, err)
		times = append(times, ms)
		t.Logf("%5d ms  %s", ms, change)
	}
	change := func(selector, value string) {
		p.set(selector, value)
		note(selector + " " + value)
	}
	catalog := playground.NewCatalog()
	for _, preset := range catalog.Presets {
		change("#preset", preset.Name)
	}
	for _, ms := range []int{10e3, 60e3, 90e3} {
		change("#slider-work", fmt.Sprint(ms))
	}
	for _, story := range slices.Backward(catalog.Stories) {
		change("#scenario", story.Name)
	}
	slices.Sort(times)
	t.Logf("%d changes: median %d ms, slowest %d ms", len(times), times[len(times)/2], times[len(times)-1])
	for _, preset := range []lockspec.Preset{catalog.Presets[0], catalog.Presets[len(catalog.Presets)-1]} {
		p.set("#lock", regexp.MustCompile(`retry: .*`).ReplaceAllString(preset.Text, "retry: 100ms"))
		note("typing retry: 100ms into " + preset.Name)
	}
	for _, slow := range []string{"hung-holder", "thundering-herd", "overrun"} {
		for i, preset := range catalog.Presets {
			if change("#preset", preset.Name); i == 0 {
				change("#scenario", slow)
			}
		}
	}
}
