package lockspec

import (
	"errors"
	"fmt"
	"runtime"
	"runtime/debug"
	"strings"
	"testing"
	"time"
)

const (
	acquire = "acquire: SET KEY TOKEN NX PX LEASE\n"
	compare = "release: DELEX KEY IFEQ TOKEN\n"
	setNX   = "redis.call('SET', KEY, TOKEN, 'NX', 'PX', LEASE)"
	release = "release: DEL KEY\n"
)

func TestMistakesAreToldAtTheirLine(t *testing.T) {
	for _, c := range []struct{ src, want string }{
		{"", ":1: a lock spec is one YAML document"},
		{"SET KEY TOKEN", ":1: a lock spec is one YAML document"},
		{strings.Repeat("#", MaxSize+1), ":1: file is larger"},
		{"\xff", ":1: file is not text"},
		{"```yaml\n" + acquire, ":1: this is a Markdown code fence"},
		{acquire + "release: |\n  local a\n  return ARGV[3]", ":4: ARGV[3] is not set"},
		{release, ":1: acquire is missing"},
		{acquire, ":1: release is missing"},
		{acquire + "relase: DEL KEY", `:2: unknown key "relase"; did you mean`},
		{acquire + "release:\n", ":2: release has no value"},
		{acquire + release + release, ":3: duplicate key"},
		{acquire + "release: |\n  GET KEY => TOKEN\n\n  DELL KEY", `:5: Redis has no command "DELL"`},
		{acquire + "release: DEL KEY\n  PUBLISH a b", ":2: write one line"},
		{acquire + "release: >\n  DEL KEY\n  PUBLISH a b", ":2: write one line"},
		{acquire + "release: DEL KEY =>", ":2: => takes one word"},
		{acquire + `release: DEL "KEY`, ":2: a quote is not closed"},
		{acquire + "release: WATCH KEY", ":2: a lock spec cannot use WATCH; one script"},
		{acquire + "release: BLPOP KEY 0", ":2: a lock spec cannot use BLPOP"},
		{acquire + "release: return {{1}}", ":2: this step replies with a list inside a list"},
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
		{acquire + "release: " + strings.Repeat("[", 1000), ":2: nested deeper"},

		{acquire + "claim: true\nclean-up: true", ":3: clean-up needs release"},
		{release + "acquire: fail", ":2: fail needs a step before it"},
		{acquire + "release: |\n  DEL KEY\n  fail now", ":4: fail needs a line of its own"},
		{acquire + "release: |\n  GET KEY\n  fail\n  DEL KEY", ":5: this step follows fail"},
		{release + "acquire: |\n  SETNX KEY TOKEN\n  fail", ":4: acquire fails although the lock is free: it reaches this line"},
		{acquire + release + "renew: PEXPIRE other LEASE", ":3: renew fails for the holder"},
		{release + "acquire: SET KEY TOKEN NX PX 100\nrenew: SET KEY TOKEN NX PX 100", ":3: renew fails for the holder"},

		// Replies that mean no.
		{release + "acquire: return " + setNX + " and 1 or -1", `:2: acquire replies -1 when the lock is taken, and only nil and 0 mean failure; put the script under "script:" with "success: 1"`},
		{release + "acquire: return " + setNX + " or 'busy'", ":2: acquire replies busy when the lock is taken"},
		{release + "acquire: |\n  INCR KEY\n  PEXPIRE KEY LEASE", ":3: acquire replies 2 when the lock is taken"},
		{release + "acquire: |\n  SETNX KEY TOKEN => any\n  GET KEY", ":4: acquire replies the holder's token"},
		{acquire + "release: return redis.call('GET', KEY) == TOKEN and redis.call('DEL', KEY) or -1", ":2: release replies -1 when another client"},
		{acquire + release + "renew: return redis.call('PEXPIRE', KEY, LEASE) == 1 or -2", ":3: renew replies -2 when the key is gone"},
		{acquire + "release: local v = redis.call('GET', KEY) return v == TOKEN and redis.call('DEL', KEY) or v and 0 or -1", ":2: release replies -1 when the key is gone"},
		{release + "acquire: return redis.call('SCARD', KEY) < 3 and redis.call('SADD', KEY, TOKEN)", ":2: acquire admits 3 holders"},

		// Words that are no placeholders.
		{release + "acquire: SET KEY my_random_value NX PX 30000", `:2: acquire never stores TOKEN, so every client stores "my_random_value"`},
		{compare + "acquire: SET KEY abc NX PX LEASE", ":2: acquire never stores TOKEN, which later steps look for"},
		{release + "acquire: SET KEY ${uuid} NX PX LEASE", ":2: ${uuid} is no placeholder"},
		{release + "acquire: SET KEY <some text> NX PX LEASE", ":2: <some is no placeholder"},
		{release + "acquire: SET KEY TOKEN NX PX ttl", ":2: Redis answers: ERR value is not an integer or out of range; ttl is sent as text"},
		{acquire + "release: DELEX KEY IFEQ token", ":2: release fails for the holder: Redis replies 0; token is sent as text"},
		{release + "acquire: return redis.call('SETNX', KEY, 'TOKEN')", ":2: 'TOKEN' is fixed text in Lua"},
		{release + "acquire: return redis.call('SET', KEYS[1], ARGV[1], 'NX', 'EX', ARGV[2])", ":2: the script takes ARGV[2] for seconds"},
		{release + "acquire: SETNX KEY NOW + LEASE", ":2: + would be sent to Redis"},
		{release + "acquire: SETNX KEY NOW+timeout", ":2: NOW+timeout is no number"},

		// Other languages.
		{acquire + "release: DEL KEY; PUBLISH a b", ":2: this line has several commands"},
		{acquire + "release: DEL KEY -> 1", ":2: -> would be sent"},
		{acquire + "release: |\n  DEL KEY\n  (integer) 1", ":4: this is a reply of Redis"},
		{acquire + "release: |\n  local a\n  return a != 1", ":4: != is not Lua here"},
		{acquire + "release: |\n  local a\n  – note\n  return 1", ":4: this line has a typographic dash"},
		{acquire + "release: |\n  GET KEY\n  return 1", ":4: this is Lua among other text"},
		{acquire + "release: |\n  DEL KEY\n  else", ":4: else needs a step"},
		{acquire + "release: DEL KEY => > TOKEN", ":2: > takes a whole number"},
		{release + "acquire: |\n  SETNX KEY NOW+LEASE\n  GET KEY\n  GETSET KEY NOW+LEASE", ":5: GETSET runs only if SETNX succeeded"},
	} {
		if _, err := Check("f.yaml", []byte(c.src)); err == nil || !strings.HasPrefix(err.Error(), "f.yaml"+c.want) {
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
		acquire + "claim: true",
		acquire + "release:\n- GET KEY => nil\n- FAIL\n- else\n- DEL KEY",
		// These renewals change nothing until a millisecond or a second has passed.
		"acquire: ZADD KEY NOW+LEASE TOKEN\nrenew: ZADD KEY XX CH NOW+LEASE TOKEN\nrelease: ZREM KEY TOKEN",
		"acquire: ZADD KEY NOW/1000 TOKEN\nrenew: ZADD KEY XX CH NOW/1000 TOKEN\nrelease: ZREM KEY TOKEN",
		acquire + release + "renew: return redis.call('PTTL', KEY) < LEASE - 1000 and redis.call('PEXPIRE', KEY, LEASE)",
		acquire + "release:\u00a0DEL\u00a0KEY",
		"\ufeff---\r\n" + strings.ReplaceAll(PresetText("fenced"), "\n", "\r\n"),
	} {
		if _, err := Check("f.yaml", []byte(src)); err != nil {
			t.Errorf("%q: %v", src, err)
		}
	}
}

func TestOneItemOfAListReplyDecides(t *testing.T) {
	const grant = "if redis.call('SET', KEY, TOKEN, 'NX', 'PX', LEASE) then return %s end return %s"
	for _, c := range []struct {
		granted, refused, success string
		works                     bool
	}{
		{"{1, 30}", "{0, 30}", "", true},
		{"{0, 30}", "{1, 30}", "", false},
		{"{0, 1}", "{0, 0}", "item 2", true},
		{"{1, 30}", "{1, -2}", "item 2 > 0", true},
		{"{1, -2}", "{1, 30}", "item 2 > 0", false},
		{"{1}", "{0}", "item 2", false},
	} {
		src := release + "acquire:\n  script: " + fmt.Sprintf(grant, c.granted, c.refused)
		if c.success != "" {
			src += "\n  success: " + c.success
		}
		if _, err := Check("f.yaml", []byte(src)); (err == nil) != c.works {
			t.Errorf("%q: got %v, want it to work: %v", src, err, c.works)
		}
	}
}

func TestPastedTextSendsWhatItsAuthorMeant(t *testing.T) {
	const (
		set  = "SET|k|t|NX"
		eval = "EVAL|return redis.call('DEL', KEYS[1])|1|k|t|2500"
	)
	for src, want := range map[string]string{
		"SET KEY TOKEN\tNX":                                 set,
		"SET KEY, “TOKEN”, NX;":                             set,
		"SET KEY TOKEN\u2009NX\u200b // note":               set,
		"127.0.0.1:6379> SET KEY TOKEN NX =>OK":             set,
		"$ redis-cli SET KEY TOKEN NX":                      set,
		"|\n  -- note\n  \"SET\" \"KEY\"\t\"TOKEN\" \"NX\"": set,
		`EVAL "return \"a\"" 0`:                             `EVAL|return "a"|0`,
		"ZCOUNT KEY (NOW-2*LEASE NOW/1000+SECONDS+1":        "ZCOUNT|k|(4000|13",
		"return\tredis.call(‘DEL’, KEYS[1])":                eval,
		"|\n  # note\n  return redis.call('DEL', KEYS[1])":  eval,
		"|\n  String lua = \"return \" + // it's \"ours\"\n    \"redis.call('DEL', KEYS[1])\";": eval,
		"|\n  LUA = \"\"\"\n    return redis.call('DEL', KEYS[1])\n  \"\"\"":                    eval,
		"|\n  const lua = `return redis.call('DEL', KEYS[1])`;":                                 eval,
		"|\n  'return \\\n   redis.call(\"DEL\", KEYS[1])'":                                     `EVAL|return redis.call("DEL", KEYS[1])|1|k|t|2500`,
		"return #KEYS":        "EVAL|return #KEYS|1|k|t|2500",
		"return 1 -- ARGV[3]": "EVAL|return 1 -- ARGV[3]|1|k|t|2500",
		"\n  script: return 1\n  keys: [KEY, 'a b']\n  args: TOKEN, LEASE,NOW": "EVAL|return 1|2|k|a b|t|2500|9000",
	} {
		s, err := parse([]byte(acquire + "release: " + src))
		if err != nil {
			t.Errorf("%q: %v", src, err)
			continue
		}
		words := s.release[0].command(values{"k", "t", 2500 * time.Millisecond, time.UnixMilli(9000)})
		for i, w := range words {
			words[i] = strings.Join(strings.Fields(w), " ")
		}
		if got := strings.Join(words, "|"); got != want {
			t.Errorf("%q sends %q, want %q", src, got, want)
		}
	}
}

func TestWarnings(t *testing.T) {
	cases := map[string]string{
		release + "acquire: SET KEY locked NX PX LEASE":                               "2: acquire never stores TOKEN",
		release + `acquire: SET KEY "locked" NX PX LEASE`:                             "",
		release + "acquire: SET KEY TOKEN NX EX LEASE":                                "2: the key lives for 1,000 leases",
		release + "acquire: SET KEY TOKEN PX LEASE":                                   "", // a broken lock is for the scenarios
		release + "acquire: SADD KEY TOKEN":                                           "",
		acquire + "release: PEXPIRE KEY 5000":                                         "2: the key still names the holder",
		acquire + "release: PEXPIRE KEY 5000\naccept: release-leaves-key":             "",
		acquire + "release: |\n  GET KEY\n  DEL KEY":                                  "3: this step accepts any client's token",
		acquire + "release:\n  script: return redis.call('DEL', KEY)\n  args: THREAD": "4: THREAD is sent as text",
	}
	for branch, want := range map[string]string{
		"PEXPIRE KEY LEASE":                           "5: this branch grants the lock",
		"PTTL KEY => -1\n  PEXPIRE KEY LEASE":         "6: this branch grants the lock",
		"PTTL KEY => -1\n  DEL KEY":                   "6: this branch grants the lock",
		"PTTL KEY => -1\n  PEXPIRE KEY LEASE\n  fail": "",
		"PTTL KEY => -1\n  SET KEY TOKEN PX LEASE":    "",
		"GET KEY => TOKEN":                            "",
	} {
		cases[release+"acquire: |\n  SET KEY TOKEN NX PX LEASE\n  else\n  "+branch] = want
	}
	cases[release+"acquire: |\n  SETNX KEY NOW+LEASE\n  else\n  GET KEY => < NOW\n  GETSET KEY NOW+LEASE => < NOW"] = ""
	cases[acquire+"release: PEXPIRE KEY 5000\nclaim: true"] = ""
	for _, p := range Presets() {
		cases[p.Text] = ""
	}
	for src, want := range cases {
		warnings, err := Check("f.yaml", []byte(src))
		if err != nil || len(warnings) != min(len(want), 1) || !strings.Contains(fmt.Sprint(warnings), want) {
			t.Errorf("%q: warnings %v, error %v; want %q", src, warnings, err, want)
		}
	}
}

func TestDryRunIsBounded(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("only Linux reports a child's memory and CPU time")
	}
	expect := func(loop, want string) {
		t.Helper()
		if _, err := Check("f.yaml", []byte(acquire+"release: local s = 'x' while true do "+loop+" end")); err == nil || !strings.HasPrefix(err.Error(), want) {
			t.Errorf("got %v, want %s", err, want)
		}
	}
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(16 << 20)) // see limits.Process
	expect("s = s .. s", "f.yaml:2: this step needs more than")
	defer func(d time.Duration) { stall = d }(stall)
	stall = 500 * time.Millisecond
	expect("", "f.yaml:2: Redis does not answer")
}

func TestMendsKeepTheKindOfLock(t *testing.T) {
	fenced := release + "fence: true\nacquire: |\n  SETNX KEY TOKEN\n  INCR KEY:n"
	if _, err := DryRun([]byte(Mends([]byte(fenced), "no-expiry")[0].Text)); err != nil {
		t.Errorf("the mended lock with fencing tokens: %v", err)
	}
	if got := Mends([]byte(acquire+release+"permits: 2"), "no-expiry"); got != nil {
		t.Errorf("a semaphore becomes %v", got)
	}
	if got := Mends([]byte(PresetText("claim")), "acquire-leaves-key"); got != nil {
		t.Errorf("a claim becomes %v", got)
	}
}

func FuzzParse(f *testing.F) {
	for _, p := range Presets() {
		f.Add([]byte(p.Text))
	}
	f.Fuzz(func(t *testing.T, src []byte) {
		_, err := parse(src)
		if mistake, ok := errors.AsType[*Error](err); err != nil && (!ok || mistake.Line < 1) {
			t.Errorf("an error without a line: %v", err)
		}
	})
}
