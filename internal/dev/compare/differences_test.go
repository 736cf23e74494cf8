package main

import (
	"strings"
	"testing"
	"testing/fstest"
)

func outputWith(from, to string) fstest.MapFS {
	files := fstest.MapFS{}
	for name, text := range map[string]string{
		exitCodesFile:     "254\n",
		outputFile:        "--- PASS: TestLock/crash (0.25s)\n",
		costFile:          "10 200 30 leak=4\n",
		"results.json":    `{"wall_seconds": 1.5, "virtual_seconds": 7.5, "source": "kit/steps.go:61", "stack": "internal/world/run.go:88"}`,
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
		{" leak=4", "", ""},
		{"10 200 30 leak=4", "9 150 10 leak=1\n1 50 20 leak=3", ""},

		{"254", "0", "exit-codes:1"},
		{"PASS", "SKIP", "output:1, subtests:1"},
		{"200", "201", "cost:1"},
		{"leak=4", "leak=5", "cost:1"},
		{"7.5", "7.6", "results.json:1"},
		{"steps.go:61", "steps.go:62", "results.json:1"},
		{"{\"kind\":\"end\"}\n", "", "a/history.jsonl:2"},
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
