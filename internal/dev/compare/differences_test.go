package main

import (
	"strings"
	"testing"
	"testing/fstest"
)

func outputWith(from, to string) fstest.MapFS {
	files := fstest.MapFS{}
	for name, text := range map[string]string{
		exitCodesFile:  "254\n",
		outputFile:     "--- PASS: TestLock/crash (0.25s)\n",
		costFile:       "10 200 30 leak=4\n",
		"results.json": `{"wall_seconds": 1.5, "virtual_seconds": 7.5, "source": "sim/internal/suites/kit/steps.go:61", "stack": "internal/world/run.go:88"}`,
		warningsFile:   "simrun: warning: -cap has no effect\n",
		"report.html": `<time datetime="2026-03-01T10:00:00Z">1 March 2026, 10:00 UTC</time><h1>The lock is sound</h1>` +
			`<p>285 s of virtual time in 193 ms (1474 times real time)</p><pre>simrun/internal/strategy/lockers.Make()</pre>`,
		"junit.xml":       `<testsuites tests="2" time="1.659"><testcase name="token" time="0.018"><failure>A waits 30.0 s&#xA;internal/shim/host.go:7`,
		"findings.sarif":  `{"text": "the release is late\n/src/internal/history/check/judge.go:50", "uri": "sim/internal/suites/kit/mutex.go"}`,
		"timeline.png":    "pixels",
		"a/history.jsonl": "{\"kind\":\"locked\"}\n{\"kind\":\"end\"}\n",
	} {
		files[strings.Replace(name, from, to, 1)] = &fstest.MapFile{Data: []byte(strings.Replace(text, from, to, 1))}
	}
	return files
}

func TestOnlyAChangeOfBehaviourIsADifference(t *testing.T) {
	for _, c := range []struct{ from, to, want string }{
		{"0.25s", "9.75s", ""},
		{"1.5", "2e-3", ""},
		{"run.go:88", "job.go:9", ""},
		{"2026-03-01T10:00:00Z\">1 March", "2026-04-02T11:30:00Z\">2 April", ""},
		{"193 ms (1474", "1.66 s (10 439", ""},
		{"1.659", "12.000", ""},
		{"0.018", "0.5", ""},
		{"internal/strategy", "sim/internal/strategy", ""},
		{"internal/shim/host.go:7", "sim/internal/shim/host.go:9", ""},
		{"history/check", "judge/check", ""},
		{"pixels", "others", ""},
		{" leak=4", "", ""},
		{"10 200 30 leak=4", "9 150 10 leak=1\n1 50 20 leak=3", ""},

		{"254", "0", "exit-codes:1"},
		{"PASS", "SKIP", "output:1, subtests:1"},
		{"200", "201", "cost:1"},
		{"leak=4", "leak=5", "cost:1"},
		{"7.5", "7.6", "results.json:1"},
		{"steps.go:61", "steps.go:62", "results.json:1"},
		{"{\"kind\":\"end\"}\n", "", "a/history.jsonl:2"},
		{"-cap", "-lease", "warnings:1"},
		{"is sound", "is broken", "report.html:1"},
		{"285 s", "286 s", "report.html:1"},
		{"Make()", "Wrap()", "report.html:1"},
		{"A waits", "B waits", "junit.xml:1"},
		{"30.0 s", "31.0 s", "junit.xml:1"},
		{`tests="2"`, `tests="3"`, "junit.xml:1"},
		{"is late", "is lost", "findings.sarif:1"},
		{"mutex.go", "queue.go", "findings.sarif:1"},
		{"timeline", "heatmap", "heatmap.png is new, timeline.png is gone"},
		{"a/", "b/", "a/history.jsonl is gone, b/history.jsonl is new"},
	} {
		found, err := testCase{}.differences(outputWith("", ""), outputWith(c.from, c.to))
		for i := range found {
			found[i], _, _ = strings.Cut(found[i], "\n")
		}
		if got := strings.Join(found, ", "); got != c.want || err != nil {
			t.Errorf("%q for %q gives %q (%v), want %q", c.to, c.from, got, err, c.want)
		}
	}
}
