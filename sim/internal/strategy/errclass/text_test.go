package errclass

import (
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
)

func TestScrub(t *testing.T) {
	for text, want := range map[string]string{
		"ERR invalid expire time in 'set' command script: 4e6d8fc8bb01, on @user_script:3.": "ERR invalid expire time in 'set' command script: #, on @user_script:3.",
		"read tcp 127.0.0.1:50312: i/o timeout":                                             "read tcp #: i/o timeout",
		"lock:item is held by f47ac10b-58cc-4372-a567-0e02b2c3d479 for 1.5s":                "lock:item is held by # for #",
		"SetNX: java.lang.IllegalMonitorStateException, owner=0xc000123 try=7":              "SetNX: java.lang.IllegalMonitorStateException, owner=# try=#",
		"first\nsecond\t\x1b\u202e\xff größer 锁\n":                                          "first; second größer 锁",
		strings.Repeat("ö", 5000):                                                           strings.Repeat("ö", maxText-1) + "…",
	} {
		if got := Scrub(text); got != want || Scrub(got) != got {
			t.Errorf("Scrub(%.80q) = %q, then %q; want %q", text, got, Scrub(got), want)
		}
	}
}

func TestScrubMasksRandomTokens(t *testing.T) {
	random, b := rand.NewChaCha8([32]byte{}), make([]byte, 16)
	for range 1000 {
		_, _ = random.Read(b)
		text := fmt.Sprintf("%x %x %s %s", b, b[:4], base64.StdEncoding.EncodeToString(b), base64.RawURLEncoding.EncodeToString(b))
		if got := Scrub(text); got != "# # # #" {
			t.Fatalf("Scrub(%q) = %q", text, got)
		}
	}
}

func TestReason(t *testing.T) {
	for err, want := range map[error][2]string{
		nil:                             {},
		context.Canceled:                {Cancelled, ""},
		errors.New("queue: 12 waiters"): {Other, "queue: # waiters"},
	} {
		if class, text := Split(Reason(err)); [2]string{class, text} != want || Known(Reason(err)) != (err != nil) {
			t.Errorf("%v: got %q, want %q", err, Reason(err), want)
		}
	}
}
