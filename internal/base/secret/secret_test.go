package secret

import (
	"slices"
	"strings"
	"testing"
)

func setSecrets(t *testing.T) {
	t.Helper()
	for name, value := range map[string]string{
		"DB_PASSWORD": `from"env&1`, "SECRET_KEY_BASE": "first-line\nsecond-line", "GITHUB_TOKEN": "ghp_madeup1", "PGPASSWORD": "postgres",
		"SHORT_SECRET": "taken", "REDIS_PASSWORD": "password", "DSN": "host=db password=in-the-dsn", "ODD_SECRET": "WRONGTYPE",
		"PASSWORD_FILE": "secrets.txt", "TLS_SECRET": "/run/secrets/tls", "LOCK_TOKEN": "worker-seven", "SECRET_LOCK_KEY": "nightly-job",
		"STRIPE_KEY": "sk_madeup_1", "TOKEN": "made-up-token", "DB_PW": "café <au> lait", "HOOK_URL": "https://inventory:hook-word@api/?mode=verify-full",
	} {
		t.Setenv(name, value)
	}
	NoteCommand("auth", []string{"the-shop-user", "sent-in-auth"})
	NoteCommand("hello", []string{"3", "AUTH", "default", "sent-in-hello", "SETNAME", "my-client"})
	NoteCommand("auth", []string{"abc"})
	KeepKeys("lock:postgres")
}

// «» marks a secret. A text without one must stay as it is.
var texts = []string{
	"no lock on redis://:«pw»@cache:6379/0", "rediss://«me@shop:p@ss/w:rd»@cache", `["redis://«a:one»@x","mysql://«b:two»@y"]`,
	"redis://:«pw»@one:1,redis://:«pw»@two:2", "https://«key»@sentry/1", "«shop:pw»@tcp(db:3306)/shop?tls=«true»",
	`Get "https://api/v1?token=«abc»&X-Amz-Signature=«a%2F=»": EOF`, `{"url":"https://api/?a=«b»\u0026sig=«c»"}`, "see http://api/?key=«abc».",
	"redis://cache:6379 is down; ask ops@shop", "file:///app/node_modules/@redis/client.js?v=1:3", "is http://api up? a=b",

	"host=db user=shop password=«abc» sslmode=off", "Server=db;Pwd=«a,b»;Database=shop",
	`Redis(host, password="«a b»")`, `Password: "«a\"b»",`, `{'password': '«abc»'}`, `{\"secret\":\"«abc»\"}`, "{Addr:db Password:«abc» DB:0}",
	"client_secret: «abc»", "--password «abc» --db 0", `password="«cut off»`, "Authorization: Bearer «abc»", "(password=«abc»)",

	`«from\"env\u00261»`, `«from\\\"env\\u00261»`, "«sk_madeup_1» «made-up-token» «hook-word» inventory verify-full",
	`«caf\u00e9 \u003cau\u003e lait»`, "«caf%C3%A9+%3Cau%3E+lait» «caf%c3%a9%20%3cau%3e%20lait»",
	`with «from"env&1», "«from\"env&1»" or «from%22env%261»`, "«first-line»\n«second-line»", "x«ghp_madeup1»x", "login «in-the-dsn» failed",
	"the-shop-user/«sent-in-auth»@db, «sent-in-hello», my-client", "«postgres» refused",

	"abc is taken", "password authentication failed", "WRONGPASS invalid username-password pair", "password=None", `password=""`,
	"wrong password for user7", "example.com/postgres",
	`token = "abc"`, `key="abc"`, "token = secrets.token_hex(16)", `secret_lock_key = "abc"`, "worker-seven holds nightly-job",
	"no lock:postgres", "no secret:rotation", "no user:password:42", "no password:42", "password-reset: taken", "lock user:secret: taken",
	"/usr/lib/postgres/db.go:12", "github.com/shop/postgres.Open()", "postgres.py:3", "python/secret.py:12: in get_secret", "/run/secret:12",
	"at getSecret (/app/x.js:3:4)", "in getSecret lock2.js:3", "cannot read secrets.txt or /run/secrets/tls", "password=/run/secrets/db", `password_file="db.txt"`,
	"read secret: ERR value is not an integer", "WRONGTYPE Operation against a key",
}

func TestMask(t *testing.T) {
	setSecrets(t)
	for _, marked := range texts {
		given, want := strings.NewReplacer("«", "", "»", "").Replace(marked), marked
		for strings.Contains(want, "«") {
			want = want[:strings.Index(want, "«")] + mask + want[strings.Index(want, "»")+len("»"):]
		}
		if got := Mask(given); got != want {
			t.Errorf("%s\n got %s\nwant %s", given, got, want)
		} else if again := Mask(got); again != got {
			t.Errorf("%s changes again, to %s", got, again)
		}
	}
}

func TestACommandSaysWhatToFillIn(t *testing.T) {
	setSecrets(t)
	given := []string{"go", "-db.password=a b", "-secret", "abc", "-dsn", "host=db password=abc", "-x=ghp_madeup1", "-auth=true", "-auth", "-v", "-secret-file", "a.txt"}
	want := []string{"go", "-db.password=" + fillIn, "-secret", fillIn, "-dsn", "host=db password=" + fillIn, "-x=" + fillIn, "-auth=true", "-auth", "-v", "-secret-file", "a.txt"}
	if got := MaskArguments(given); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func FuzzMaskKeepsTheLines(f *testing.F) {
	for _, text := range texts {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		if got := Mask(text); strings.Count(got, "\n") != strings.Count(text, "\n") {
			t.Errorf("%q becomes %q", text, got)
		}
	})
}
