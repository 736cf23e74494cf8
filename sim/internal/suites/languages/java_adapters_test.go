//go:build ci

package languages

import (
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
)

// aroundJava is the adapter of [around] for Java. Its client and its token are static fields.
const aroundJava = `import java.util.*; import java.util.concurrent.*; import redis.clients.jedis.*; import redis.clients.jedis.params.*;
class Adapter { void before() throws Exception {
    STATEMENT;
  }
  static final String TOKEN = UUID.randomUUID().toString();
  static final String RELEASE = "return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call('DEL', KEYS[1]) or 0";
  static Jedis client;
  final simrun.Env env;
  Adapter(simrun.Env env) {
    this.env = env;
    if (client == null) client = new Jedis(env.host(), env.port());
  }
  boolean tryAcquire() throws Exception {
    before();
    return client.set(env.key(), TOKEN, SetParams.setParams().nx().px(env.lease().toMillis())) != null;
  }
  boolean release() { return client.eval(RELEASE, 1, env.key(), TOKEN).equals(1L); }
  static java.net.InetAddress local() { try { return java.net.InetAddress.getLocalHost(); } catch (Exception e) { throw new Error(e); } }
}
`

func TestTheJavaShimBehavesAsTheJVM(t *testing.T) {
	testneeds.OnlyAtNight(t)
	t.Parallel()
	need(t, ".java")
	classes, programs := filepath.Join(javaExample, "target", "classes"), filepath.Join(testdata, "java", "Programs.java")
	want, err := exec.CommandContext(t.Context(), java(), "-XX:TieredStopAtLevel=1", "-cp", classes, programs).Output()
	if err != nil {
		t.Fatal(err)
	}
	const adapter = "class Lock { Lock(simrun.Env env) throws Exception { throw new RuntimeException(Programs.events()); } }\n"
	printed, _ := call(t, t.TempDir(), "expiry", "-strategy", besideExamples(t, writeFile(t, "Lock.java", adapter)))
	if _, got, _ := strings.Cut(printed, "RuntimeException: "); got != string(want) {
		t.Errorf("the shim gives\n%s\nand the JVM\n%s", printed, want)
	}
}

func TestJavaStyles(t *testing.T) {
	testneeds.OnlyAtNight(t)
	t.Parallel()
	forEach(t, testneeds.Sample(t, 2, []string{"WithCallback.java", "AsJdkLock.java"}), func(t *testing.T, name string) {
		repeated(t, copyOf(t, name), testneeds.Size(mixed[2:3], mixed)).wantSound(t)
	})
}

// If two clients had the same token, the late release would remove the other's key.
// An identity hash makes a good token, as in a real JVM.
func TestEachJavaClientHasItsOwnStaticFields(t *testing.T) {
	testneeds.OnlyAtNight(t)
	t.Parallel()
	need(t, ".java")
	tokens := []string{`new Object().hashCode() + ""`, `"" + new Object()`, `new Object() { String token() { return "" + super.hashCode(); } }.token()`}
	for _, token := range testneeds.Sample(t, len(tokens), tokens) {
		t.Run(token, func(t *testing.T) {
			t.Parallel()
			source := strings.NewReplacer("STATEMENT", "CompletableFuture.supplyAsync(client::ping).get()", "UUID.randomUUID().toString()", token).Replace(aroundJava)
			o := simrun(t, writeFile(t, "lock.java", source), []string{writeFile(t, "late.yaml", lateRelease)}, "-seed", "1")
			if want := []string{"loss-not-reported", "no-renewal"}; !slices.Equal(o.failing(), want) {
				t.Errorf("the defects are %v, want %v:\n%s", o.failing(), want, o.printed)
			}
		})
	}
}

// The lock would pass, because its clients take turns by a flag that real processes do not share.
func TestStateInASharedLibraryIsUnknown(t *testing.T) {
	testneeds.OnlyAtNight(t)
	t.Parallel()
	need(t, ".java")
	const adapter = `import org.springframework.core.SpringProperties;
class Lock {
  final redis.clients.jedis.Jedis client; final simrun.Env env;
  Lock(simrun.Env env) { this.env = env; client = new redis.clients.jedis.Jedis(env.host(), env.port()); SpringProperties.setProperty("held", null); }
  boolean tryAcquire() {
    if (SpringProperties.getFlag("held")) return false;
    SpringProperties.setFlag("held");
    return client.psetex(env.key(), env.lease().toMillis(), "x") != null;
  }
  void release() { client.del(env.key()); SpringProperties.setProperty("held", null); }
}
`
	printed, code := call(t, t.TempDir(), "flash-sale", "-seeds", "1", "-strategy", writeFile(t, "Lock.java", adapter))
	if code != exitUnknown || !strings.Contains(printed, "static field") {
		t.Errorf("exit code %d, want an unknown result that names static fields:\n%s", code, printed)
	}
}

const onLettuce = `import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.data.redis.core.StringRedisTemplate;
class Lock {
  final StringRedisTemplate redis; final simrun.Env env;
  Lock(simrun.Env env) {
    this.env = env;
    var factory = new LettuceConnectionFactory(env.host(), env.port());
    factory.afterPropertiesSet();
    redis = new StringRedisTemplate(factory);
  }
  boolean tryAcquire() { return redis.opsForValue().setIfAbsent(env.key(), java.util.UUID.randomUUID().toString(), env.lease()); }
  void release() { redis.delete(env.key()); }
}
`

func TestAJavaClientThatIsSlowToNoticeABrokenConnection(t *testing.T) {
	testneeds.OnlyAtNight(t)
	t.Parallel()
	need(t, ".java")
	type brokenConnection struct {
		name, adapter, scenario string
		want                    []string
	}
	claim := strings.Replace(onLettuce, "redis.delete(env.key()); }", `} static Object options = java.util.Map.of("claim", true);`, 1)
	for _, c := range testneeds.AllAtNight(t, 4, []brokenConnection{
		{"the pool reuses it", copyOf(t, "PlainRedisson.java"), "sweep-hasty-b-evalsha1-drop", []string{"sticky-error"}},
		{"grants never arrive", writeFile(t, "Lock.java", onLettuce), "sweep-tiny-a-set1-drop-reply", []string{"acquire-leaves-key", "sticky-error"}},
		{"a claim ends before its acquire", writeFile(t, "Lock.java", claim), "sweep-job-a-set1-drop-reply", []string{"acquire-leaves-key", "sticky-error"}},
		{"a release is repeated after its timeout", copyOf(t, "SoundRedisson.java"), "sweep-tiny-b-script1-reset-reply", nil},
	}) {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			o := simrun(t, c.adapter, []string{c.scenario}, "-seed", "1")
			if !slices.Equal(o.failing(), c.want) || !strings.Contains(o.printed, "locked out") {
				t.Errorf("the defects are %v, want a lock-out with %v:\n%s", o.failing(), c.want, o.printed)
			}
		})
	}
}

func TestAJavaLockThatLeavesTheSimulation(t *testing.T) {
	testneeds.OnlyAtNight(t)
	t.Parallel()
	all := []struct {
		statement
		test func(*testing.T, statement)
	}{
		{statement{".java", `System.exit(3)`, "System.exit(3)"}, wantExit},
		{statement{".java", `var t = new Thread(() -> { throw new Error(); }); t.setUncaughtExceptionHandler((_t, _e) -> System.exit(3)); t.start(); t.join()`, "uncaught"}, wantPanic},
		{statement{".java", `while (env != null) { }`, "a loop that never waits"}, wantStop},
		{statement{".java", `while (System.nanoTime() != 0) { }`, "a loop that waits for the clock"}, wantStop},
		{statement{".java", `new ProcessBuilder("true").start()`, "a child process"}, wantStop},
	}
	for _, c := range testneeds.Size(all[:1], all) { // a stall takes seconds to see
		t.Run(c.code, func(t *testing.T) {
			t.Parallel()
			c.test(t, c.statement)
		})
	}
}

func TestAMistakeInAJavaAdapterIsRefused(t *testing.T) {
	testneeds.OnlyAtNight(t)
	t.Parallel()
	const begin, release = "class Lock { Lock(simrun.Env env) { }\n", "void release() { } }\n"
	all := []statement{
		{".java", begin + "int x = typo; }\n", "lock.java:2: cannot find symbol variable typo"},
		{".java", begin + "boolean acquire(long millis) { return true; } " + release, "must have the form boolean acquire(Duration timeout)"},
		{".java", "import missing.Client;\n" + begin + "}\n", "lock.java:1: package missing does not exist"},
		{".java", "class Lock { }\n", "a constructor that takes a simrun.Env is missing"},
		{".java", begin + "}\n", "needs the methods acquire and release, or run, or lock"},
		{".java", begin + "boolean tryAcquire() { return true; } }\n", "has no method release"},
		{".java", begin + "Object lock() { return this; } }\n", "must return a java.util.concurrent.locks.Lock"},
		{".java", begin + "Boolean tryAcquire() { return null; } " + release, "returned no value"},
		{".java", begin + "boolean tryAcquire() { return 1 / \"\".length() > 0; } " + release, "lock.java:2: ArithmeticException"},
		{".java", begin + "static Object options = java.util.Map.of(\"acept\", 1); }\n", `did you mean "accept"?`},
		{".java", begin + "Object options = java.util.Map.of(); }\n", "options must be a static Map"},
		{".java", "class Lock { Lock(simrun.Env env) { env.ports(); } }\n", `add "quorum", true`},
		{".java", begin + "static int port = Integer.parseInt(\"x\"); }\n", "lock.java:2: ExceptionInInitializerError: NumberFormatException"},
	}
	for _, s := range testneeds.Size(all[:2], all) {
		t.Run(s.want, func(t *testing.T) {
			t.Parallel()
			wantRefusal(t, s)
		})
	}
}
