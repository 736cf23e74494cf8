package text

import "testing"

func TestSuggest(t *testing.T) {
	words := []string{"list", "explain", "check", "help", "overlap", "stuck", "starved", "lost-update", "naive"}
	for got, want := range map[string]string{
		"lst":         `did you mean "list"?`,
		"explian":     `did you mean "explain"?`,
		"ex":          `did you mean "explain"?`,
		"overlap":     `did you mean "overlap"?`,
		"Overlap":     `did you mean "overlap"?`,
		"ovrelap":     `did you mean "overlap"?`,
		"stucked":     `did you mean "stuck"?`,
		"niave":       `did you mean "naive"?`,
		"lost_update": `did you mean "lost-update"?`,
	} {
		if s := Suggest(got, words); s != want {
			t.Errorf("Suggest(%q) = %q, want %q", got, s, want)
		}
	}
	for _, got := range []string{"", "x", "xyz", "über", "something quite different"} {
		if s, want := Suggest(got, []string{"list", "naive"}), "use one of list, naive"; s != want {
			t.Errorf("Suggest(%q) = %q, want %q", got, s, want)
		}
	}
}

func TestNearestOffersNothingUnrelated(t *testing.T) {
	words := []string{"require", "-work", "died", "list", "-mode", "clock", "goroutine-leak", "lock.cjs", "lock.py", "-strategy", "-seed", "-seeds"}
	for got, want := range map[string]string{
		"acquire": "", "-lock": "", "tied": "", "test": "", "-node": "", "go": "", "lock.yaml": "",
		"-strategies": "-strategy", "-see": "-seed", "-seeds": "-seeds", "gorutine_leek": "goroutine-leak", "equire": "require",
	} {
		if near := Nearest(got, words); near != want {
			t.Errorf("Nearest(%q) = %q, want %q", got, near, want)
		}
	}
}

func TestSameName(t *testing.T) {
	for a, b := range map[string]string{
		"Lost Updates": "lost-update", "lockout": "lock-out", "properties": "property", "crashes": "crash",
		"leases": "lease", "losses": "loss", "callers_mistake": "caller's mistake",
	} {
		if !SameName(a, b) || SameName(a, b+"-x") {
			t.Errorf("%q should be %q, and no longer name", a, b)
		}
	}
}

func TestUntrustedTextCannotChangeDirection(t *testing.T) {
	const reversed = "a\u202eb\u2066c\u200fd\u061ce"
	if line, lines := OneLine(reversed), Lines(reversed); line != "abcde" || lines != "a b c d e" {
		t.Errorf("got %q and %q", line, lines)
	}
}

func TestCount(t *testing.T) {
	for want, got := range map[string]string{
		"1 run": Count(1, "run"), "0 runs": Count(0, "run"), "2 strategies": Count(2, "strategy"), "2 keys": Count(2, "key"), "12\u00a0345 runs": Count(12345, "run"),
		"2 days": Count(2, "day"), "1234": Number(1234), "−1\u00a0234\u00a0567": Number(-1234567),
	} {
		if got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestSwappedLettersAreOneSlip(t *testing.T) {
	if got := Nearest("renwe", []string{"fence", "renew"}); got != "renew" {
		t.Errorf("got %q", got)
	}
}
