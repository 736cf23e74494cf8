package scenarios

import (
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/google/go-cmp/cmp"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/base/text"
)

func TestFormatRoundTrips(t *testing.T) {
	for _, s := range Builtin() {
		t.Run(s.Name, func(t *testing.T) { checkRoundTrip(t, s) })
	}
}

func FuzzFormat(f *testing.F) {
	for _, name := range Names() {
		src, err := library.ReadFile("library/" + name + ".yaml")
		if err != nil {
			f.Fatal(err)
		}
		f.Add(src, "the rest")
	}
	for _, src := range []string{
		head + "source: \"a: b #c\"\nstory: \"two  blanks 'and' \\\"quotes\\\"\"\n",
		head + "expect: {naive: {}, \"a: b\": {overlap: some}}\ncap: 0\nrenew: 1234567us\n",
		head + "replica-lag: 1s\nclient: {restart: 1s..2s, restart-name: new, restart-from: first-entry, ask-every: 1m, late-commit: 5ms, release-retry: 1s}\n",
		fault + "crash: {on: command, script: \"a, }\\n\", command: 'null', nth: 1}\n",
		fault + "refuse: {error: OOM, commands: [-, .5, yes], for: 1h, at: 0s}\n",
	} {
		f.Add([]byte(src), "- null")
	}
	f.Fuzz(func(t *testing.T, src []byte, said string) {
		s, err := Parse("f.yaml", src)
		if err != nil {
			return
		}
		checkRoundTrip(t, s)
		if said = text.OneLine(said); said != "" && len(said) <= maxText && utf8.ValidString(said) {
			s.Summary, s.Story = said, said
			for i := range s.Faults {
				if s.Faults[i].On == "command" {
					s.Faults[i].Script = said
				}
			}
			s, err := Changed(s, func(*Scenario) {})
			if err != nil {
				t.Fatal(err)
			}
			if s.Summary != said || s.Story != said {
				t.Errorf("%q became %q and %q", said, s.Summary, s.Story)
			}
		}
	})
}

// checkRoundTrip checks that the YAML of a scenario reads as the same scenario, in any
// order of the strategies that the file had, and that there is one such YAML.
func checkRoundTrip(t *testing.T, s *Scenario) {
	t.Helper()
	written := Format(s)
	again, err := Parse(s.Name+".yaml", []byte(written))
	if err != nil {
		t.Fatalf("%v in\n%s", err, written)
	}
	if a, b := s.Strategies(), again.Strategies(); !slices.Equal(a, b) {
		t.Errorf("strategies %v became %v", a, b)
	}
	a, b := *s, *again
	a.strategyPlaces, b.strategyPlaces = nil, nil
	a.Origin, a.unchanged = FromFile, false
	if !reflect.DeepEqual(a, b) {
		t.Errorf("%+v\nbecame\n%+v\nby\n%s", a, b, written)
	}
	if twice := Format(again); twice != written {
		t.Errorf("written once and again (-once +again):\n%s", cmp.Diff(written, twice))
	}
}

func TestFormatWritesAsPeopleDo(t *testing.T) {
	const own = `# A pause that is longer than the lease.
#
#  1. A stops.
name: ours
summary: "A: stops"
story: >-
  A takes the lock and stops for longer than its lease, so that B gets the lock
  while A believes to have it.
clients: 2
sections: 1
client: {depth: 2, acquire-context: {deadline: 0s..3ms}}
lease: 30s
work: 20s
network: 1ms
bounds: {orphan: 10m, stuck: 1500ms}
faults:
  - pause: {for: 40s, on: entered, after: 5s..15s, every: 3}
  - toxic: {client: A, type: latency, attributes: {jitter: 1, latency: 5}, for: 5s, at: 0s}
  - clock-jump: {by: +31s, server: 1, on: command, command: EVALSHA, script: pexpire}
expect:
  token: {overlap: every}
  naive: {overlap: every, stale-write: some}
  published/queue: {leak: every}
`
	s, err := Parse("ours.yaml", []byte(own))
	if err != nil {
		t.Fatal(err)
	}
	comment := Comment("A pause that is longer than the lease.\n\n 1. A stops.")
	if diff := cmp.Diff(own, comment+Format(s)); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

func TestChanged(t *testing.T) {
	s, err := Load("gc-pause")
	if err != nil {
		t.Fatal(err)
	}
	before := Format(s)
	next, err := Changed(s, func(s *Scenario) {
		s.Clients, s.Lease = 2, 15*time.Second
		s.Faults[0].For = chaos.Range{Min: time.Second, Max: time.Second}
	})
	if err != nil {
		t.Fatal(err)
	}
	if next.Renew != 5*time.Second || next.MinSections != 2 || !strings.Contains(next.Faults[0].Text, "for 1 s") {
		t.Errorf("defaults do not follow the change: %+v", next)
	}
	if after := Format(s); after != before {
		t.Errorf("the original was changed (-before +after):\n%s", cmp.Diff(before, after))
	}
	if _, err := Changed(s, func(s *Scenario) { s.Clients = 0 }); err == nil {
		t.Error("a scenario without clients was accepted")
	}
}

func TestWithout(t *testing.T) {
	s, err := Load("cancelled-acquire")
	if err != nil {
		t.Fatal(err)
	}
	s.Lease, s.Renew = 6*time.Second, 2*time.Second
	s.Limit = defaultLimit(s)
	want := []string{"source", "story", "fit", "sections", "client.acquire-context", "client.attempts", "client.context-timeout", "lease", "think", "require", "bounds", "faults", "happens", "expect"}
	if diff := cmp.Diff(want, Settings(s)); diff != "" {
		t.Errorf("settings (-want +got):\n%s", diff)
	}
	rest, err := s.Draft().Without("client.context-timeout", "lease", "expect").Scenario()
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff([]string{"source", "story", "fit", "sections", "client.acquire-context", "client.attempts", "think", "require", "bounds", "faults", "happens"}, Settings(rest)); diff != "" {
		t.Errorf("settings of the rest (-want +got):\n%s", diff)
	}
	if rest.Renew != 10*time.Second {
		t.Errorf("renews every %s, not every third of the usual lease", rest.Renew)
	}
}
