package shim

import (
	"regexp"
	"testing"
	"time"
)

func TestReadTime(t *testing.T) {
	const ms, s, refused = time.Millisecond, time.Second, -1
	for _, c := range []struct {
		given      string
		unit, want time.Duration
		warns      bool
	}{
		{`"2s"`, ms, 2 * s, false}, {`"60ms"`, ms, 60 * ms, false}, {`"1.500000s"`, s, 1500 * ms, false},
		{`2000`, ms, 2 * s, false}, {`0.06`, s, 60 * ms, false}, {`18000`, s, 5 * time.Hour, false}, {`0`, s, 0, false}, {`null`, s, 0, false},
		{`300`, ms, 300 * ms, true}, {`30000`, s, 30000 * s, true},
		{`60`, ms, refused, false}, {`0.5`, ms, refused, false}, {`300000`, s, refused, false}, {`1e300`, s, refused, false},
		{`-1`, s, refused, false}, {`"60"`, s, refused, false}, {`"60ns"`, s, refused, false}, {`true`, s, refused, false},
	} {
		got, advice, err := readTime("lease", []byte(c.given), c.unit)
		if c.warns != (advice != "") {
			t.Errorf("%s in %v: warning %q", c.given, c.unit, advice)
		}
		if err != nil {
			got, advice = refused, err.Error()
		}
		if got != c.want {
			t.Errorf("%s in %v: got %v, want %v (%s)", c.given, c.unit, got, c.want, advice)
		}
		if advice == "" {
			continue
		}
		example := regexp.MustCompile(`as ("[^"]+")`).FindStringSubmatch(advice)[1]
		if _, warning, err := readTime("lease", []byte(example), c.unit); err != nil || warning != "" {
			t.Errorf("the example of %q is no right value", advice)
		}
	}
}
