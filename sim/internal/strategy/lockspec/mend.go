package lockspec

import (
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/judge/cause"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

// An edit may not fit the lock's other steps, as GET does not fit a hash. These two replace more.
var (
	plainKey = rule.Edit{Summary: "keep the token in a plain key", Preset: "guarded", Keys: "acquire renew release by-sections"}
	rewrite  = rule.Edit{Summary: "take the steps and precautions of the lock guarded", Preset: "guarded",
		Keys: "acquire renew release by-sections retry renew-every renew-timeout max-renewals stop-on-loss valid-for clean-up"}
)

// Mend is a changed lock file.
type Mend struct {
	Advice []string // one line for each change
	Text   string
}

// Mends proposes changes to a lock file that may remove the named cause, the smallest first. Only a run can
// tell whether a proposal works and helps.
func Mends(src []byte, name string) (all []Mend) {
	s, err := parse(src)
	if err != nil {
		return nil
	}
	original := strings.TrimRight(string(text.Decode(src)), "\n") + "\n"
	propose := func(changes ...rule.Edit) {
		m := Mend{Text: original}
		for _, r := range changes {
			if s.permits > 1 && strings.Contains(r.Keys, "acquire") {
				return // the presets would turn the semaphore into a mutex
			}
			if s.release == nil && (strings.Contains(r.Keys, "release") || strings.Contains(r.Keys, "clean-up")) {
				return // a release would turn the claim into a mutex
			}
			if s.fence && strings.Contains(r.Keys, "acquire") {
				r.Preset, r.Keys = "fenced", r.Keys+" keeps"
			}
			if copyKeys(original, PresetText(r.Preset), r.Keys) != original {
				m.Advice = append(m.Advice, r.Summary)
			}
			m.Text = copyKeys(m.Text, PresetText(r.Preset), r.Keys)
		}
		if m.Text != original && !slices.ContainsFunc(all, func(other Mend) bool { return other.Text == m.Text }) {
			all = append(all, m)
		}
	}
	entry, _ := cause.Lookup(name)
	for _, r := range entry.Fix.Edits {
		propose(r)
	}
	for _, r := range entry.Fix.Edits {
		propose(plainKey, r)
	}
	if entry.Kind != cause.Limit {
		propose(rewrite)
	}
	return all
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
