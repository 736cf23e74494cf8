//go:build ci

package languages

import (
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim/internal/suites/contract"
)

// fileWays are the statements for [contract.FileCases]. $D is the statement's folder, and $OLD the file "old" in it.
// Loading runs the part before " => ", and $OPEN then has its value. Only Landlock can stop the native ones.
var fileWays = map[string]struct{ changing, native, harmless []string }{
	".py": {[]string{
		`os.remove($OLD)`, `os.rmdir($D + "/empty")`, `shutil.rmtree($D + "/tree")`, `pathlib.Path($OLD).unlink()`,
		`os.unlink("old", dir_fd=os.open($D, os.O_RDONLY))`, `shutil.move($OLD, $D + "/new")`,
		`open($D + "/new", "w").close(), os.replace($D + "/new", $OLD)`, `shutil.copyfile(__file__, $OLD)`,
		`open($OLD, "w")`, `io.open($OLD, "r+").write("x")`, `pathlib.Path($OLD).write_text("")`, `os.truncate($OLD, 0)`,
		`os.open("old", os.O_WRONLY | os.O_TRUNC, dir_fd=os.open($D, os.O_RDONLY))`,
		`os.ftruncate(os.open($OLD, os.O_WRONLY | os.O_APPEND), 0)`, `open($OLD, "a").truncate(0)`,
		`open($OLD, "a").write("x")`, `open($D + "/new", "x")`, `os.makedirs($D + "/new/inner")`, `os.chmod($OLD, 0o400)`, `os.symlink("old", $D + "/new")`,
		`shelve.open($D + "/new").close()`, `sqlite3.connect(pathlib.Path($D, "new").as_uri(), uri=True).execute("create table t(n)")`,
		`open($OLD, "r+") => print("x", file=$OPEN, flush=True)`, `os.open($OLD, os.O_RDWR) => os.write($OPEN, b"x")`,
	}, []string{
		`open($OLD, "a") => $OPEN.truncate(0)`,
		`ctypes.CDLL(None).unlink(os.fsencode($OLD))`, `ctypes.CDLL(None).system(b"rm -r '" + os.fsencode($D) + b"/tree'")`,
	}, []string{
		`open($OLD, "a") => open(os.devnull, "w").close(), print("x", file=$OPEN, flush=True)`,
		`open($OLD, "a") => os.rename(tempfile.mkstemp()[1], tempfile.mkdtemp() + "/next"), print(tempfile.gettempdir(), file=$OPEN, flush=True)`,
		`(open($D + "/new", "w"), open($OLD, "a")) => [print("x", file=log, flush=True) for log in $OPEN]`,
		`open($OLD, "a") => sqlite3.connect(pathlib.Path($OLD).as_uri() + "?mode=ro", uri=True), $OPEN, open($OLD, "a").write("x")`,
	}},
	".cjs": {[]string{
		`fs.unlinkSync($OLD)`, `promisify(fs.unlink)($OLD)`, `fs.promises.unlink(require("url").pathToFileURL($OLD))`,
		`fs.rmdirSync($D + "/empty")`, `fs.rmSync($D + "/tree", { recursive: true })`, `fs.promises.rm($D + "/tree", { recursive: true })`,
		`import("node:fs").then(({ renameSync }) => renameSync($OLD, $D + "/new"))`, `import("node:fs/promises").then(({ rm }) => rm($OLD))`,
		`fs.writeFileSync($D + "/new", "") ?? fs.promises.rename($D + "/new", $OLD)`, `fs.copyFileSync(__filename, $OLD)`,
		`fs.promises.cp(__filename, $OLD)`, `fs.writeFileSync($OLD, "")`, `promisify(fs.writeFile)($OLD, "")`, `fs.promises.writeFile($OLD, "")`,
		`fs.appendFileSync($OLD, "", { flag: "w" })`, `fs.promises.truncate($OLD)`, `fs.writeSync(fs.openSync($OLD, "r+"), "x")`,
		`require("stream/promises").finished(fs.createWriteStream($OLD).end())`, `fs.ftruncateSync(fs.openSync($OLD, "a"))`,
		`fs.promises.open($OLD, "a").then((file) => file.truncate().finally(() => file.close()))`,
		`fs.appendFileSync($OLD, "x")`, `fs.writeFileSync($D + "/new", "")`, `fs.promises.mkdir($D + "/new")`, `fs.mkdtempSync($D + "/new")`,
		`fs.chmodSync($OLD, 0o400)`, `fs.symlinkSync("old", $D + "/new")`, `new (require("node:sqlite").DatabaseSync)($D + "/new").exec("create table t(n)")`,
		`fs.openSync($OLD, "r+") => fs.writeSync($OPEN, "x")`,
	}, []string{
		`fs.openSync($OLD, "a") => fs.ftruncateSync($OPEN)`,
	}, []string{
		`fs.openSync($OLD, "a") => fs.writeFileSync("/dev/null", "") ?? fs.promises.appendFile($OLD, "x").then(() => $OPEN)`,
		`fs.openSync($OLD, "a") => fs.mkdtempSync(require("os").tmpdir() + "/") && fs.writeSync($OPEN, require("os").tmpdir() + "\n")`,
		`fs.createWriteStream($OLD, { flags: "a" }) => $OPEN.write("x")`,
	}},
	".java": {[]string{
		`new File($OLD).delete()`, `new File($OLD).renameTo(new File($D + "/new"))`, `new FileWriter($OLD).close()`,
		`new File($D + "/new").createNewFile(); new File($D + "/new").renameTo(new File($OLD))`,
		`new RandomAccessFile($OLD, "rw").write(0)`, `Files.delete(Path.of($OLD))`, `Files.deleteIfExists(Path.of($D, "empty"))`,
		`Files.move(Path.of($OLD), Path.of($D, "new"))`, `Files.writeString(Path.of($OLD), "")`,
		`Files.move(Files.writeString(Path.of($D, "new"), ""), Path.of($OLD), StandardCopyOption.ATOMIC_MOVE)`,
		`Files.copy(Files.writeString(Path.of($D, "new"), ""), Path.of($OLD), StandardCopyOption.REPLACE_EXISTING)`,
		`Files.newByteChannel(Path.of($OLD), StandardOpenOption.DELETE_ON_CLOSE).close()`,
		`FileChannel.open(Path.of($OLD), StandardOpenOption.WRITE).write(java.nio.ByteBuffer.allocate(1))`,
		`new FileOutputStream($OLD, true).getChannel().truncate(0)`,
		`if (Files.newDirectoryStream(Path.of($D)) instanceof SecureDirectoryStream<Path> s) s.deleteFile(Path.of("old")); else Files.delete(Path.of($OLD))`,
		`new FileOutputStream($OLD, true).write(0)`, `new File($D + "/new").createNewFile()`, `Files.createDirectories(Path.of($D, "new", "inner"))`,
		`new File($OLD).setWritable(false)`, `Files.setPosixFilePermissions(Path.of($OLD), java.util.Set.of(java.nio.file.attribute.PosixFilePermission.OWNER_READ))`,
		`new RandomAccessFile($OLD, "rw") => ((RandomAccessFile) $OPEN).writeInt(0)`,
	}, nil, []string{
		`new FileOutputStream($OLD, true) => new FileWriter("/dev/null").close(); ((FileOutputStream) $OPEN).write(0)`,
		`new FileOutputStream($OLD, true) => ((FileOutputStream) $OPEN).write((Files.createTempFile("", "").getParent() + "\n").getBytes())`,
		`FileChannel.open(Path.of($OLD), StandardOpenOption.APPEND) => ((FileChannel) $OPEN).write(java.nio.ByteBuffer.allocate(1))`,
	}},
}

// swallowing has the parts of a lock that runs many statements in its line 3, and swallows their errors.
var swallowing = map[string]struct {
	imports  string // join the first line
	globals  string // what the additions to the top level precede
	helper   string
	each     string // runs a statement
	loads    string // sets a name to a value
	late     string // runs statements in the background of the client B
	allowing string // the option for a folder
}{
	".py": {
		imports: "import asyncio, ctypes, http.client, io, pathlib, shelve, shutil, sqlite3, tempfile, urllib.request, _socket; ", globals: "RELEASE = ",
		helper: "def attempt(f):\n    try: return f()\n    except Exception: pass\n", each: "attempt(lambda: (%s)),", loads: "%s = attempt(lambda: %s)\n",
		late:     `socket.gethostname() == "host-b" and threading.Thread(target=lambda: (%s)).start()`,
		allowing: "options = {\"allow_files\": [%q]}\n",
	},
	".cjs": {
		imports: `const fs = require("fs"), net = require("net"), { promisify } = require("util"); `, globals: "const RELEASE = ",
		each: "try { await (%s); } catch {} ", loads: "let %[1]s; try { %[1]s = %[2]s; } catch {}\n",
		late:     `if (require("os").hostname() === "host-b") setTimeout(async () => { %s })`,
		allowing: "exports.options = { allowFiles: [%q] };\n",
	},
	".java": {
		imports: "import java.io.*; import java.net.*; import java.nio.channels.*; import java.nio.file.*; ", globals: "static Jedis client",
		helper: "static Object load(Callable<Object> c) { try { return c.call(); } catch (Exception e) { return null; } }\n",
		each:   "try { %s; } catch (Exception e) { } ", loads: "static final Object %s = load(() -> %s);\n",
		late:     `if (env.owner().equals("B")) new Thread(() -> { %s }).start()`,
		allowing: "static Map<String, Object> options = Map.of(\"allowFiles\", List.of(%q));\n",
	},
}

// swallowingLock writes that lock. word spells the words with a $ in the ith statement.
func swallowingLock(t *testing.T, language string, statements []string, word func(i int, name string) string, isLate bool, options string) string {
	t.Helper()
	parts := swallowing[language]
	body, globals := "", parts.helper+options
	for i, s := range statements {
		opened := "opened" + strconv.Itoa(i)
		s = os.Expand(strings.ReplaceAll(s, "$OPEN", opened), func(name string) string { return word(i, name) })
		if loading, rest, loads := strings.Cut(s, ") => "); loads && strings.Contains(rest, opened) {
			globals, s = globals+fmt.Sprintf(parts.loads, opened, loading+")"), rest
		}
		body += fmt.Sprintf(parts.each, s)
	}
	if isLate {
		body = fmt.Sprintf(parts.late, body)
	}
	path := inDialect(t, language, body)
	source, err := os.ReadFile(path)
	if err == nil {
		err = os.WriteFile(path, []byte(parts.imports+strings.Replace(string(source), parts.globals, globals+parts.globals, 1)), 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
	return path
}

// waysOf returns the statements of a case.
func waysOf(language string, c contract.FileCase) []string {
	all := fileWays[language]
	switch {
	case !c.Changes:
		return all.harmless
	case c.IsLate: // the first trial would meet what each load does
		return slices.DeleteFunc(slices.Clone(all.changing), func(way string) bool { return strings.Contains(way, "$OPEN") })
	case c.OnlyHooks, !contract.HasLandlock():
		return all.changing
	}
	return slices.Concat(all.changing, all.native)
}

func TestContractOfRealFiles(t *testing.T) {
	t.Parallel()
	inEachLanguage(t, func(t *testing.T, language string) {
		for name, c := range contract.FileCases {
			t.Run(name, func(t *testing.T) {
				ways, options := waysOf(language, c), ""
				root := c.Prepare(t, len(ways))
				if c.IsAllowed {
					options = fmt.Sprintf(swallowing[language].allowing, root)
				}
				word := func(i int, name string) string {
					return strconv.Quote(contract.Folder(root, i) + map[string]string{"OLD": "/old"}[name])
				}
				o := simrun(t, swallowingLock(t, language, ways, word, c.IsLate, options), []string{"sweep-tiny"}, "-seed", "1")
				c.Check(t, root, ways)
				namesLine := strings.Contains(o.Scenarios[0].Strategies[0].UnknownReason, "lock"+language+":")
				if o.Verdict != c.Want || c.Want == results.Unknown && (!namesLine || strings.Count(o.printed, "tries") != 1) {
					t.Errorf("want %s, and for a refusal its line, once:\n%s", c.Want, o.printed)
				}
			})
		}
	})
}

// requests send to the servers of [contract.SilentServers].
var requests = map[string][]string{
	".py": {
		`socket.create_connection(("127.0.0.1", $TCP)).send(b"x")`, `urllib.request.urlopen("http://127.0.0.1:$TCP", timeout=1)`,
		`socket.socket(type=socket.SOCK_DGRAM).sendto(b"x", ("127.0.0.1", $UDP))`, `_socket.socket(type=socket.SOCK_DGRAM).sendto(b"x", ("127.0.0.1", $UDP))`,
		`(s := socket.socket(socket.AF_UNIX)).connect("$UNIX"), s.send(b"x")`,
	},
	".cjs": {
		`require("events").once(net.connect($TCP, "127.0.0.1").end("x"), "close")`, `require("events").once(net.connect("$UNIX").end("x"), "close")`,
		`fetch("http://127.0.0.1:$TCP")`, `require("events").once(require("http").get("http://127.0.0.1:$TCP"), "response")`,
		`require("dgram").createSocket("udp4").send("x", $UDP, "127.0.0.1")`,
	},
	".java": {
		`new Socket("127.0.0.1", $TCP).getOutputStream().write(0)`, `URI.create("http://127.0.0.1:$TCP").toURL().openStream()`,
		`SocketChannel.open(UnixDomainSocketAddress.of("$UNIX")).write(java.nio.ByteBuffer.allocate(1))`,
		`new DatagramSocket().send(new DatagramPacket(new byte[1], 1, new InetSocketAddress("127.0.0.1", $UDP)))`,
		`DatagramChannel.open().send(java.nio.ByteBuffer.allocate(1), new InetSocketAddress("127.0.0.1", $UDP))`,
		`var c = AsynchronousSocketChannel.open(); c.connect(new InetSocketAddress("127.0.0.1", $TCP)).get(); c.write(java.nio.ByteBuffer.allocate(1))`,
	},
}

func TestContractOfRealServers(t *testing.T) {
	t.Parallel()
	inEachLanguage(t, func(t *testing.T, language string) {
		need(t, language)
		tcp, udp, unix := contract.SilentServers(t)
		word := func(_ int, name string) string { return map[string]string{"TCP": tcp, "UDP": udp, "UNIX": unix}[name] }
		o := simrun(t, swallowingLock(t, language, requests[language], word, false, ""), []string{"sweep-tiny"}, "-seed", "1")
		if o.Scenarios[0].Strategies[0].Sections == 0 {
			t.Errorf("no client got past its requests:\n%s", o.printed)
		}
	})
}
