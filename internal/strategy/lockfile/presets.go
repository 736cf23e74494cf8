package lockfile

import (
	"embed"
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/base/text"
)

//go:embed presets
var presetFiles embed.FS

// Preset is a ready-made lock file.
type Preset struct{ Name, Title, Text string }

// Presets lists the ready-made lock files, the simplest first.
func Presets() []Preset {
	all := []Preset{
		{Name: "set-nx", Title: "SET NX PX + DEL (naive)"},
		{Name: "get-del", Title: "GET, compare, DEL"},
		{Name: "redis-py", Title: "redis-py's Lock (token)"},
		{Name: "native", Title: "Native compare-and-delete (Redis 8.4)"},
		{Name: "redlock", Title: "Redlock on one server"},
		{Name: "redisson", Title: "Redisson's RLock"},
		{Name: "watchdog", Title: "Renewed (watchdog)"},
		{Name: "capped", Title: "Renewed five times (capped)"},
		{Name: "guarded", Title: "Renewed and timed (guarded)"},
		{Name: "fenced", Title: "Fencing tokens (fenced)"},
	}
	for i := range all {
		all[i].Text = PresetText(all[i].Name)
	}
	return all
}

// PresetText returns the text of a preset, or "" if there is none with that name.
func PresetText(name string) string {
	src, _ := presetFiles.ReadFile("presets/" + name + ".yaml")
	return string(src)
}

// repairs are the usual improvements of a lock. Each copies some keys from a preset.
var repairs = []struct{ advice, preset, keys string }{
	{"stop the work when a renewal fails", "guarded", "stop-on-loss"},
	{"renew the lease while the hash has your token", "redisson", "renew renew-every"},
	{"compare the token and delete in one script", "guarded", "release"},
	{"renew the lease while the key is yours, and stop the work when that fails", "guarded", "renew renew-every max-renewals stop-on-loss"},
	{"time the lease on the holder's own clock", "guarded", "valid-for"},
	{"release after a failed acquire, and repeat a failed release", "guarded", "clean-up"},
	{"take the key in one step that recognises your own token", "guarded", "acquire"},
	{"hand out fencing tokens, which the store checks on reads and writes", "fenced", "acquire fence keeps"},
}

// Mend is a changed lock file.
type Mend struct {
	Advice []string // one line for each change
	Text   string
}

// Mends proposes changes to a lock file: each repair alone, and then more and more of them
// together. Only [Parse] and a run can tell whether a proposal works and helps.
func Mends(src []byte) []Mend {
	original := strings.TrimRight(string(text.Decode(src)), "\n") + "\n"
	var alone, together []Mend
	sum := Mend{Text: original}
	for i, r := range repairs {
		if mended := copyKeys(original, PresetText(r.preset), r.keys); mended != original {
			alone = append(alone, Mend{[]string{r.advice}, mended})
		}
		// A later repair replaces the first two.
		if mended := copyKeys(sum.Text, PresetText(r.preset), r.keys); i > 1 && mended != sum.Text {
			if sum = (Mend{append(slices.Clip(sum.Advice), r.advice), mended}); len(sum.Advice) > 1 {
				together = append(together, sum)
			}
		}
	}
	return append(alone, together...)
}

// copyKeys gives the keys in dst the values that they have in src.
func copyKeys(dst, src, keys string) string {
	for key := range strings.FieldsSeq(keys) {
		before, _, after := cutKey(dst, key)
		_, entry, _ := cutKey(src, key)
		dst = before + entry + after
	}
	return dst
}

// cutKey splits a file around a top-level key and its value.
func cutKey(file, key string) (before, entry, after string) {
	part := &before
	for line := range strings.Lines(file) {
		if strings.HasPrefix(line, key+":") {
			part = &entry
		} else if part == &entry && !strings.Contains(" -\n", line[:1]) {
			part = &after
		}
		*part += line
	}
	return before, entry, after
}
