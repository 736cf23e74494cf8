package kit

import (
	"maps"
	"slices"
	"strings"
)

// Spec is a lock spec, with one line for each value. An empty value leaves the key out.
type Spec map[string]string

const (
	ifMine = "return redis.call('GET', KEY) == TOKEN and "
	ifFree = "return (redis.call('GET', KEY) or TOKEN) == TOKEN and "
	setKey = "redis.call('SET', KEY, TOKEN, 'PX', LEASE)"
)

var soundSpec = Spec{
	"acquire": ifFree + setKey, "renew": ifMine + "redis.call('PEXPIRE', KEY, LEASE)", "release": ifMine + "redis.call('DEL', KEY)",
	"retry": "500ms", "renew-every": "1/3", "stop-on-loss": "true", "valid-for": "90%", "clean-up": "true",
}

// specMistakes has the changes that give the sound spec each defect.
var specMistakes = map[string]Spec{
	"absolute-expiry":        {"acquire": "SET KEY TOKEN NX PXAT NOW+LEASE"},
	"acquire-leaves-key":     {"clean-up": ""},
	"acquire-not-idempotent": {"acquire": "SET KEY TOKEN NX PX LEASE"},
	"check-then-delete":      {"release": "[GET KEY => TOKEN, DEL KEY]"},
	"check-then-extend":      {"renew": "[GET KEY => TOKEN, PEXPIRE KEY LEASE]"},
	"claim-released":         {"claim": "true"},
	"enters-without-grant":   {"acquire": "SET KEY TOKEN NX PX LEASE => any"},
	"false-alarm":            {"valid-for": "10%"},
	"fence-repeats":          {"fence": "true", "acquire": "[SET KEY TOKEN NX PX LEASE, SET KEY:fence 0 PX LEASE, INCR KEY:fence]"},
	"fractional-lease":       {"acquire": ifFree + "redis.call('SET', KEY, TOKEN, 'EX', tostring(LEASE / 1000))"},
	"gives-up-early":         {"valid-for": "60%"},
	"key-leak":               {"acquire": "[SET KEY TOKEN NX PX LEASE, 'RPUSH KEY:{KEY}:log TOKEN']"},
	"late-fence":             {"fence": "true", "keeps": "KEY:{KEY}:fence", "acquire": "[SET KEY TOKEN NX PX LEASE, 'INCR KEY:{KEY}:fence']"},
	"late-grant-trusted":     {"valid-for": ""},
	"lease-rounded-down":     {"acquire": "SET KEY TOKEN NX EX LEASE/1000"},
	"livelock":               {"valid-for": "1ms"},
	"long-backoff":           {"retry": "20s"},
	"long-lease":             {"acquire": "SET KEY TOKEN NX EX LEASE"},
	"loss-not-reported":      {"stop-on-loss": "", "valid-for": ""},
	"no-deadline":            {"valid-for": ""},
	"no-expiry":              {"acquire": "[SETNX KEY TOKEN, PEXPIRE KEY LEASE]"},
	"no-margin":              {"valid-for": "100%"},
	"no-renewal":             {"renew": "", "renew-every": "", "stop-on-loss": "", "valid-for": ""},
	"non-atomic-acquire":     {"acquire": "[GET KEY => nil, SET KEY TOKEN PX LEASE]"},
	"rare-renewal":           {"renew-every": "2/3", "stop-on-loss": "", "valid-for": ""},
	"refusal-ignored":        {"acquire": `[SET KEY TOKEN NX PX LEASE, {script: "` + ifMine + `1 or 0", success: any}]`},
	"release-hides-loss":     {"release": "if redis.call('GET', KEY) == TOKEN then redis.call('DEL', KEY) end return 1"},
	"release-leaves-key":     {"release": "DEL KEY:other => any"},
	"release-not-retried":    {"clean-up": ""},
	"renewal-drops-expiry":   {"renew": ifMine + "redis.call('SET', KEY, TOKEN)"},
	"renewal-result-ignored": {"stop-on-loss": ""},
	"renewal-retakes-key":    {"renew": ifFree + setKey},
	"renewal-stops":          {"max-renewals": "1", "stop-on-loss": "", "valid-for": ""},
	"silent-cap":             {"max-renewals": "3", "stop-on-loss": "", "valid-for": ""},
	"low-cap":                {"max-renewals": "3", "max-work": "2m"},
	"shared-token":           {"acquire": "SET KEY locked NX PX LEASE", "renew": "", "renew-every": "", "stop-on-loss": "", "release": "DELEX KEY IFEQ locked"},
	"short-lease":            {"acquire": "SET KEY TOKEN NX PX SECONDS"},
	"trusts-client-clock":    {"acquire": "SET KEY TOKEN NX PXAT NOW+LEASE"},
	"unchecked-release":      {"release": "DEL KEY"},
	"unchecked-renewal":      {"renew": "PEXPIRE KEY LEASE"},
	"waiter-deletes-key":     {"acquire": "[DEL KEY => any, SET KEY TOKEN NX PX LEASE]"},
	"waiter-renews-key":      {"acquire": "redis.call('SETNX', KEY, TOKEN) redis.call('PEXPIRE', KEY, LEASE) " + ifMine + "1"},
}

// WrongSpec returns a spec that has the defect, or nil if no spec can have it.
func WrongSpec(defect string) Spec {
	if specMistakes[defect] == nil {
		return nil
	}
	s := maps.Clone(soundSpec)
	maps.Copy(s, specMistakes[defect])
	return s
}

// Text returns the spec as a file has it.
func (s Spec) Text() []byte {
	var text []byte
	for _, key := range slices.Sorted(maps.Keys(s)) {
		if s[key] != "" {
			text = append(text, key+": "+s[key]+"\n"...)
		}
	}
	return text
}

// specText returns the lock spec with a name such as "spec/no-expiry" or "semaphore/counter".
func specText(name string) (text []byte, isSpec bool) {
	switch kind, rest, _ := strings.Cut(name, "/"); kind {
	case "spec":
		return WrongSpec(rest).Text(), WrongSpec(rest) != nil
	case "semaphore":
		s, known := semaphoreSpecs()[rest]
		return []byte(s.String()), known
	}
	return nil, false
}
