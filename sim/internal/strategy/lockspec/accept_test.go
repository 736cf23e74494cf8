package lockspec

import (
	"strings"
	"testing"
)

func TestFormsOfAccept(t *testing.T) {
	const (
		steps = "acquire: SET KEY TOKEN NX PX LEASE\nrelease: DEL KEY\n"
		names = "no-margin, no-renewal:expiry"
	)
	for _, src := range []string{
		"accept: no-margin no-renewal:expiry",
		"accept: no-margin; no-renewal:expiry",
		`accept: ["no-margin", 'no-renewal:expiry']`,
		"accept: [no-margin, no-renewal: expiry]",
		"accept:\n  - no-margin # for now; see the wiki\n  - no-renewal: expiry",
		"accept: |\n  no-margin\n  no-renewal:expiry",
	} {
		s, err := Parse("f.yaml", []byte(steps+src))
		if got := strings.Join(s.Accept, ", "); err != nil || got != names {
			t.Errorf("%s: got %q, %v; want %q", src, got, err, names)
		}
	}
	for _, src := range []string{
		`accept: "no-margin", "no-renewal:expiry"`,
		"accept: no-margin, no-renewal: expiry",
		`Accept: []string{"no-margin", "no-renewal:expiry"},`,
		`accept: []string{"no-margin", "no-renewal:expiry"}`,
		"-accept no-margin,no-renewal:expiry",
	} {
		_, err := Parse("f.yaml", []byte(steps+src))
		if want := "f.yaml:3: " + acceptForm(names); err == nil || err.Error() != want {
			t.Errorf("%s: got %v, want %s", src, err, want)
		}
	}
}
