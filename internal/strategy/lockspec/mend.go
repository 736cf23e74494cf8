package lockspec

import (
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/history/cause"
)

// repair is a usual improvement of a lock. It copies some keys from a preset.
type repair struct {
	advice, preset, keys string
	causes               string // the defects and limits that it may remove
}

// repairs has the smaller repair of a cause first.
var repairs = []repair{
	{"stop the work when a renewal fails", "guarded", "stop-on-loss", "loss-not-reported renewal-result-ignored"},
	{"renew the lease while the key is yours, and stop the work when that fails", "guarded", "renew renew-every max-renewals stop-on-loss",
		"no-renewal loss-not-reported renewal-result-ignored renewal-stops unchecked-renewal check-then-extend renewal-retakes-key renewal-drops-expiry"},
	{"renew the lease while the hash has your token", "redisson", "renew renew-every", "no-renewal"},
	{"compare the token and delete in one script", "guarded", "release", "unchecked-release check-then-delete release-hides-loss release-leaves-key"},
	{"time the lease on the holder's own clock", "guarded", "valid-for", "no-deadline no-margin late-grant-trusted loss-not-reported"},
	{"release after a failed acquire, and repeat a failed release", "guarded", "clean-up", "release-not-retried acquire-leaves-key unclaimed-grant"},
	{"take the key in one step that recognises your own token", "guarded", "acquire",
		"non-atomic-acquire no-expiry long-lease short-lease acquire-not-idempotent shared-token refusal-ignored enters-without-grant waiter-deletes-key waiter-renews-key"},
	{"ask again after half a second", "guarded", "retry", "long-backoff busy-loop"},
	{"hand out fencing tokens, which the store checks", "fenced", "acquire fence keeps", "no-fencing fence-repeats late-fence"},
}

// A repair may not fit the lock's other steps, as GET does not fit a hash. These two replace more.
var (
	plainKey = repair{advice: "keep the token in a plain key", preset: "guarded", keys: "acquire renew release by-sections"}
	rewrite  = repair{advice: "take the steps and precautions of the lock guarded", preset: "guarded",
		keys: "acquire renew release by-sections retry renew-every max-renewals stop-on-loss valid-for clean-up"}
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
	propose := func(changes ...repair) {
		m := Mend{Text: original}
		for _, r := range changes {
			if s.permits > 1 && strings.Contains(r.keys, "acquire") {
				return // the presets would turn the semaphore into a mutex
			}
			if s.release == nil && (strings.Contains(r.keys, "release") || strings.Contains(r.keys, "clean-up")) {
				return // a release would turn the claim into a mutex
			}
			if s.fence && strings.Contains(r.keys, "acquire") {
				r.preset, r.keys = "fenced", r.keys+" keeps"
			}
			if copyKeys(original, PresetText(r.preset), r.keys) != original {
				m.Advice = append(m.Advice, r.advice)
			}
			m.Text = copyKeys(m.Text, PresetText(r.preset), r.keys)
		}
		if m.Text != original && !slices.ContainsFunc(all, func(other Mend) bool { return other.Text == m.Text }) {
			all = append(all, m)
		}
	}
	fitting := slices.DeleteFunc(slices.Clone(repairs), func(r repair) bool { return !slices.Contains(strings.Fields(r.causes), name) })
	for _, r := range fitting {
		propose(r)
	}
	for _, r := range fitting {
		propose(plainKey, r)
	}
	if cause.KindOf(name) != cause.Limit {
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
