package verdict

import (
	"slices"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/lockinfo"
)

func TestRulings(t *testing.T) {
	accepting := lockinfo.Lock{Accept: []string{"no-renewal"}}
	forbidden := []string{"overlap", check.Aborted}
	for _, tt := range []struct {
		name, property, causes string
		terms                  Terms
		want                   []Ruling
		fails                  bool
	}{
		{"no terms", "overlap", "paused-holder no-renewal unexplained", Terms{}, []Ruling{Limit, Defect, Defect}, true},
		{"accepted", "overlap", "no-renewal", Terms{Lock: accepting}, []Ruling{Accepted}, false},
		{"a rollback at a limit", check.Aborted, "cut-off", Terms{}, []Ruling{Harmless}, false},
		{"a needless rollback", check.Aborted, "gives-up-early", Terms{}, []Ruling{Defect}, true},
		{"an inherited none spares a rollback", check.Aborted, "cut-off", Terms{Forbidden: forbidden}, []Ruling{Harmless}, false},
		{"a named none does not", check.Aborted, "cut-off", Terms{Forbidden: forbidden, OnlyForbidden: true}, []Ruling{Harmless}, true},
		{"a forbidden limit", "overlap", "paused-holder", Terms{Forbidden: forbidden}, []Ruling{Limit}, true},
		{"cut-off allows a slow network", "overlap", "slow-network", Terms{Forbidden: forbidden, Allow: []string{"cut-off"}}, []Ruling{Limit}, false},
		{"a named none ignores accept", "overlap", "no-renewal", Terms{Lock: accepting, Forbidden: forbidden, OnlyForbidden: true}, []Ruling{Defect}, true},
		{"expected", "orphan", "no-expiry", Terms{Forbidden: forbidden, OnlyForbidden: true}, []Ruling{Accepted}, false},
	} {
		v := check.Violation{Property: tt.property}
		for name := range strings.FieldsSeq(tt.causes) {
			v.Causes = append(v.Causes, check.Attribution{Name: name})
		}
		x := Rule(v, tt.terms)
		var got []Ruling
		for _, why := range x.Causes {
			got = append(got, RulingOf(x, why))
		}
		if !slices.Equal(got, tt.want) || Fails(x) != tt.fails {
			t.Errorf("%s: %v, fails: %t; want %v, %t", tt.name, got, Fails(x), tt.want, tt.fails)
		}
	}
}

func TestViolationsOfARun(t *testing.T) {
	run := NewRun(1, check.Report{
		Violations: []check.Violation{{Property: "leak", Causes: []check.Attribution{{Name: "key-leak"}}}, {Property: "overlap"}, {Property: "overlap"}},
		Aborts:     []check.Violation{{Property: check.Aborted, Causes: []check.Attribution{{Name: "false-alarm"}}}},
		Findings:   []check.Finding{{Class: "panic"}, {Class: "panic"}, {Class: "leak"}, {Class: check.FalseAlarm}, {Class: check.Flood}},
	})
	var got []string
	for _, v := range run.Violations() {
		got = append(got, v.Signature())
	}
	if want := []string{"overlap unexplained", "leak key-leak", "aborted false-alarm", "panic panic"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
