package lockfile

import (
	"errors"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/base/text"
)

const (
	acquire = "acquire: SET KEY TOKEN NX PX LEASE\n"
	release = "release: DEL KEY\n"
)

func TestMistakesAreToldAtTheirLine(t *testing.T) {
	for _, c := range []struct{ src, want string }{
		{"", ":1: a lock file is one YAML document"},
		{"SET KEY TOKEN", ":1: a lock file is one YAML document"},
		{strings.Repeat("#", MaxSize+1), ":1: the file is larger"},
		{"\xff", ":1: the file is not text"},
		{"```yaml\n" + acquire, ":1: this is a Markdown code fence"},
		{acquire + "release: |\n  local a\n  return ARGV[3]", ":4: ARGV[3] is not set"},
		{release, ":1: acquire is missing"},
		{acquire, ":1: release is missing"},
		{acquire + "relase: DEL KEY", `:2: unknown key "relase"; did you mean`},
		{acquire + "release:\n", ":2: release has no value"},
		{acquire + release + release, ":3: mapping key"},
		{acquire + "release: |\n  GET KEY => TOKEN\n\n  DELL KEY", `:5: Redis has no command "DELL"`},
		{acquire + "release: DEL KEY\n  PUBLISH a b", ":2: write one line"},
		{acquire + "release: >\n  DEL KEY\n  PUBLISH a b", ":2: write one line"},
		{acquire + "release: DEL KEY =>", ":2: => takes one word"},
		{acquire + `release: DEL "KEY`, ":2: a quote is not closed"},
		{acquire + "release: WATCH KEY", ":2: a lock file cannot use WATCH"},
		{acquire + "release: BLPOP KEY 0", ":2: a lock file cannot use BLPOP"},
		{acquire + "release: MGET KEY", ":2: this step replies with a list"},
		{acquire + "release: HDEL KEY TOKEN", ":2: Redis answers: WRONGTYPE"},
		{acquire + "release: DEL other", ":2: release fails for the holder: Redis replies 0"},
		{acquire + "release: redis.call('DEL', KEY)", ":2: release fails for the holder: the script returns nil"},
		{acquire + "release:\n  args: TOKEN", ":3: script is missing"},
		{acquire + "release: |\n  local a = 1\n  if a = 1 then end", `:4: Lua: syntax error near "="`},
		{acquire + "release: |\n  if true then\n    return 1\n", ":4: Lua: the script ends too early"},
		{acquire + "release: |\n  local a = KEY\n  return redis.call('DELL', a)", ":4: Redis answers: ERR Unknown"},
		{acquire + "release: |\n  if redis.call('GET', KEY) == TOKEN then return redis.call('DEL', KEY) end\n  return flase", ":4: Redis answers: ERR Script attempted to access nonexistent global variable 'flase'"},
		{release + "acquire: SET KEY TOKEN NX PX 30s", ":2: Redis answers: ERR value is not an integer"},
		{release + "acquire: SET mykey TOKEN NX PX LEASE", ":2: acquire does not create KEY"},
		{acquire + release + "retry: 100", `:3: "100" is not valid here; write a time`},
		{acquire + release + "retry: 0s", `:3: "0s" is not valid`},
		{acquire + release + "clean-up: yes", ":3: \"yes\" is not valid here; write true or false"},
		{acquire + release + "renew-every: 1s", ":3: renew-every needs renew"},
		{acquire + release + "fence: true", `:3: acquire replies "OK", which is no fencing token`},
		{acquire + release + "like: tokn", `:3: "tokn" is no reference lock`},
	} {
		if _, err := Parse("f.yaml", []byte(c.src)); err == nil || !strings.HasPrefix(err.Error(), "f.yaml"+c.want) {
			t.Errorf("%.200q:\n got %v\nwant f.yaml%s", c.src, err, c.want)
		}
	}
}

func TestFormsOfSteps(t *testing.T) {
	for _, src := range []string{
		release + "acquire: |\n  # two steps\n  setnx KEY \"TOKEN\"\n  expire KEY SECONDS # later\n",
		release + "acquire: SET KEY TOKEN NX GET PX LEASE => nil",
		acquire + "release:\n- return redis.call('DEL', KEY)\n- PUBLISH KEY:free 'it is' => any",
		acquire + "release: return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call('DEL', KEYS[1])",
		acquire + "release: EVAL \"return redis.call('DEL', KEYS[1])\" 1 KEY",
		acquire + "release: |\n  #!lua flags=allow-oom\n  return #ARGV == 2 and LEASE == 1000 * SECONDS and redis.call('DEL', KEY)",
		release + "acquire:\n  script: redis.call('PSETEX', KEYS[2], ARGV[1], ARGV[2])\n  keys: other KEY\n  args: LEASE TOKEN\n  success: nil",
		acquire + "release:\n  script: return ARGV[2] == nil and LEASE == 1000 * SECONDS and redis.call('GET', KEY) == TOKEN\n  keys: other\n  args: x",
		acquire + "release:\u00a0DEL\u00a0KEY",
		"\ufeff---\r\n" + strings.ReplaceAll(presetText("fenced"), "\n", "\r\n"),
	} {
		if _, err := Parse("f.yaml", []byte(src)); err != nil {
			t.Errorf("%q: %v", src, err)
		}
	}
}

func TestMendsLeadToTheFencedLock(t *testing.T) {
	for _, p := range Presets() {
		last := p.Text
		for _, m := range Mends([]byte(p.Text)) {
			last = m.Text
		}
		if _, err := Parse(p.Name, []byte(last)); err != nil {
			t.Error(err)
		}
		for key := range new(spec).fields() {
			_, got, _ := cutKey(last, key)
			if _, want, _ := cutKey(presetText("fenced"), key); got != want && key != "retry" {
				t.Errorf("%s: the last proposal has %q, want %q", p.Name, got, want)
			}
		}
	}
}

func FuzzParse(f *testing.F) {
	for _, p := range Presets() {
		f.Add([]byte(p.Text))
	}
	f.Fuzz(func(t *testing.T, src []byte) {
		_, err := parse(text.Decode(src))
		if mistake, ok := errors.AsType[*Error](err); err != nil && (!ok || mistake.Line < 1) {
			t.Errorf("an error without a line: %v", err)
		}
	})
}
