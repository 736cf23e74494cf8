//go:build ci

package languages

import (
	"maps"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim/internal/suites/contract"
)

// dialects spell the words of the contract's cases. Each expression is a string.
var dialects = map[string]map[string]string{
	".py": {
		"random": `uuid.uuid4().hex`, "server": `"255.255.255.255"`, "release": `client.eval(RELEASE`,
		"PID": `str(os.getpid())`, "HOST": `socket.gethostname()`, "ADDRESS": `socket.gethostbyname(socket.gethostname())`,
		"VARIABLE": `os.environ["HOSTNAME"]`, "COPIED": `dict(os.environ)["HOSTNAME"]`,
		"DAY":  `str(time.monotonic() // 86400)`,
		"make": `os.mkdir(os.environ["TMPDIR"] + "/guard")`, "remove": `os.rmdir(os.environ["TMPDIR"] + "/guard") or `,
	},
	".cjs": {
		"random": `crypto.randomUUID()`, "server": `"255.255.255.255"`, "release": `client.eval(RELEASE`,
		"PID": `String(process.pid)`, "HOST": `require("os").hostname()`, "ADDRESS": `require("os").networkInterfaces().eth0[0].address`,
		"VARIABLE": `process.env.HOSTNAME`, "COPIED": `({ ...process.env }).HOSTNAME`,
		"DAY":  `String(Math.floor(process.hrtime()[0] / 86400))`,
		"make": `require("fs").mkdirSync(process.env.TMPDIR + "/guard")`, "remove": `require("fs").rmdirSync(process.env.TMPDIR + "/guard") ?? `,
	},
	".java": {
		"random": `UUID.randomUUID().toString()`, "server": `env.host()`, "release": `client.eval(RELEASE`,
		"PID": `"" + ProcessHandle.current().pid()`, "HOST": `local().getHostName()`, "ADDRESS": `local().getHostAddress()`,
		"VARIABLE": `System.getenv("HOSTNAME")`, "COPIED": `System.getenv().get("HOSTNAME")`,
		"DAY":  `"" + TimeUnit.NANOSECONDS.toDays(System.nanoTime())`,
		"make": `java.nio.file.Files.createDirectory(java.nio.file.Path.of(System.getenv("TMPDIR"), "guard"))`, "remove": `new java.io.File(System.getenv("TMPDIR"), "guard").delete() && `,
	},
}

// inDialect writes the lock of [around]. The edits alternate between a word of the dialect and its replacement.
func inDialect(t *testing.T, language, statement string, edits ...string) string {
	t.Helper()
	need(t, language)
	words := dialects[language]
	source := strings.Replace(around[language], "STATEMENT", statement, 1)
	for edit := range slices.Chunk(edits, 2) {
		source = strings.Replace(source, words[edit[0]], os.Expand(edit[1], func(word string) string { return words[word] }), 1)
	}
	return writeFile(t, "lock"+language, source)
}

func inEachLanguage(t *testing.T, test func(t *testing.T, language string)) {
	for language := range dialects {
		t.Run(language, func(t *testing.T) {
			javaOnlyAtNight(t, language)
			t.Parallel()
			test(t, language)
		})
	}
}

// A late release removes the next holder's key if their tokens are equal.
func TestContractOfAMachine(t *testing.T) {
	t.Parallel()
	inEachLanguage(t, func(t *testing.T, language string) {
		for _, name := range testneeds.AllAtNight(t, 3, slices.Sorted(maps.Keys(contract.Tokens))) {
			t.Run(name, func(t *testing.T) {
				c := contract.Tokens[name]
				adapter := inDialect(t, language, "client.ping()", "random", `"token-of-" + `+c.Token)
				o := simrun(t, adapter, []string{writeFile(t, "late.yaml", lateRelease)}, "-seed", "1")
				if !slices.Contains(o.failing(), "no-renewal") || slices.Contains(o.failing(), "shared-token") != c.IsShared {
					t.Errorf("the defects are %v; want shared-token: %v\n%s", o.failing(), c.IsShared, o.printed)
				}
				if want := c.IsOfHost || language == ".py" && !c.IsShared; o.hasHostToken() != want { // Python forks after the import
					t.Errorf("want host_token: %v", want)
				}
			})
		}
	})
}

// Each statement ends its process on the second thread. Node has only one.
func TestContractOfThreads(t *testing.T) {
	t.Parallel()
	eachStatement(t, []statement{
		{".py", `threading.current_thread().name == "caller-2" and os._exit(1)`, ""},
		{".java", `if (Thread.currentThread().getName().equals("caller-2")) System.exit(1)`, ""},
	}, func(t *testing.T, s statement) {
		threads := writeFile(t, "threads.yaml", "name: threads\nsummary: Two threads.\nclients: 1\nclient: {threads: 2}\nsections: 1\nwork: 1s\n")
		if o := simrun(t, s.adapter(t), []string{threads}, "-seed", "1"); !slices.Contains(o.failing(), "panic") {
			t.Errorf("no thread has the number 2:\n%s", o.printed)
		}
	})
}

func TestContractOfHosts(t *testing.T) {
	t.Parallel()
	inEachLanguage(t, func(t *testing.T, language string) {
		o := simrun(t, inDialect(t, language, "client.ping()", "server", `$HOST + ".invalid"`), []string{"sweep-tiny"}, "-seed", "1")
		if reason := o.Scenarios[0].Strategies[0].UnknownReason; o.Verdict != results.Unknown || !strings.Contains(reason, `"host-a.invalid" and "host-b.invalid"`) {
			t.Errorf("want an unknown run that names both hosts:\n%s", o.printed)
		}
	})
}

func TestContractOfFiles(t *testing.T) {
	t.Parallel()
	inEachLanguage(t, func(t *testing.T, language string) {
		adapter, dir := inDialect(t, language, dialects[language]["make"], "release", "$remove$release"), t.TempDir()
		printed, code := call(t, dir, "try-lock", "-strategy", adapter)
		if code != exitUsage || !strings.Contains(printed, ":3: the lock writes") || !strings.Contains(printed, `guard"`) {
			t.Errorf("exit code %d, want a stop that names the folder and its line:\n%s", code, printed)
		}
	})
}

// The first trial has only the client A.
func TestARefusalIsExcusedOnlyAtItsLine(t *testing.T) {
	t.Parallel()
	const request = `await fetch("http://255.255.255.255/")`
	s := statement{".cjs", request + `.catch(() => {});` + "\n" + `if (require("os").hostname() !== "host-a") ` + request, ""}
	o := simrun(t, s.adapter(t), []string{"sweep-tiny"}, "-seed", "1")
	reason := o.Scenarios[0].Strategies[0].UnknownReason
	namesCall := strings.Contains(reason, "lock.cjs:4") && strings.Contains(reason, "fetch")
	if o.Verdict != results.Unknown || len(o.Defects) > 0 || !namesCall {
		t.Errorf("want an unknown run that names fetch at line 4:\n%s", o.printed)
	}
}

func TestASetupThatCannotRunHasARemedy(t *testing.T) {
	testneeds.OnlyAtNight(t)
	t.Parallel()
	const sentinel, encoding = "at port 26379", "as UTF-8"
	eachStatement(t, []statement{
		{".py", `redis.Sentinel([("255.255.255.255", 26379)]).discover_master("main")`, "sentinel_group"},
		{".py", "'caf\xe9'", encoding},
		{".cjs", `await new Redis({ sentinels: [{ host: "255.255.255.255", port: 6379 }], name: "main" }).get("key")`, sentinel},
		{".java", "String caf\xe9", encoding},
	}, func(t *testing.T, s statement) {
		if printed, code := call(t, t.TempDir(), "sweep-tiny", "-seed", "1", "-strategy", s.adapter(t)); code != exitUsage || !strings.Contains(printed, s.want) {
			t.Errorf("exit code %d, want a stop with %q:\n%s", code, s.want, printed)
		}
	})
}
