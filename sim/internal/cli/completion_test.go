package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestCandidates(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, name := range []string{"my.yaml", "my.py", "my.txt", "my lock.yaml", "mine/a.yml", "mine/.b.yml", "mine/history.jsonl"} {
		if err := os.MkdirAll(filepath.Dir(name), 0o777); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(name, nil, 0o666); err != nil {
			t.Fatal(err)
		}
	}
	for line, want := range map[string]string{
		"":                           "check choose completion curves diff explain explore help list margin merge new play report risk run shrink test version worker-check",
		"expl":                       "explain explore",
		"gc-pau":                     "gc-pause",
		"my":                         "my.py my.yaml",
		"expiry -lock redis-":        "redis-py",
		"expiry,gc-pau":              "expiry,gc-pause",
		"-q -seeds 3 marg":           "margin",
		"-out margin expiry -mo":     "-mode",
		"margin -mo":                 "",
		"margin --v":                 "--vary",
		"play -":                     "-out",
		"expiry -mode ":              "both live sim",
		"expiry -mode=l":             "-mode=live",
		"expiry -mode = l":           "live",
		"expiry -mode=sim gc-pau":    "gc-pause",
		"expiry -seeds ":             "",
		"expiry -nonsense=":          "",
		"expiry -strategy my":        "my.py my.yaml",
		"expiry -strategy redis-":    "redis-py",
		"expiry -strategy naive,wa":  "naive,watchdog",
		"explore -strategy naive,wa": "",
		"expiry -faults ":            "none",
		"explore -faults pause,part": "pause,partition",
		"expiry -accept no-ren":      "no-renewal",
		"shrink -scenario mine/":     "mine/a.yml",
		"run missing/":               "",
		"check mine/":                "mine/history.jsonl",
		"report m":                   "mine/",
		"explain paused-h":           "paused-holder",
		"new lock.":                  "lock.cjs lock.mjs lock.py lock.ts",
		"new gua":                    "guarded",
		"help ma":                    "margin",
		"completion ":                "bash fish zsh",
		"version ":                   "",
	} {
		if got := strings.Join(candidates(strings.Split(line, " ")), " "); got != want {
			t.Errorf("%q: got %q, want %q", line, got, want)
		}
	}
}
