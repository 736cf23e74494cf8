package text

import (
	"io"
	"strings"
	"testing"
	"testing/iotest"
)

func TestNewReader(t *testing.T) {
	for saved, want := range map[string]string{
		"": "", "a": "a", "\xff\n": "\xff\n",
		"\ufeffµ\n":                     "µ\n",
		"a\r\n\r\nb\rc\n\n":             "a\n\nb\nc\n\n",
		"\xff\xfe\xb5\x00\r\x00\n\x00":  "µ\n",
		"\xfe\xff\xd8\x3d\xdd\x12\x00a": "🔒a",
		"\xfe\xff\xd8\x3d\x00a\x00":     "\ufffda\ufffd",
	} {
		if got := Decode([]byte(saved)); string(got) != want {
			t.Errorf("%q: got %q, want %q", saved, got, want)
		}
		got, err := io.ReadAll(iotest.OneByteReader(NewReader(strings.NewReader(saved))))
		if err != nil || string(got) != want {
			t.Errorf("%q, byte by byte: got %q, %v; want %q", saved, got, err, want)
		}
	}
}
