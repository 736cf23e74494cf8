package resp

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"

	"github.com/alicebob/miniredis/v2/proto"

	"github.com/lockchaos/simrun/internal/base/limits"
)

const readSize = 64 << 10

func newReader(r io.Reader) *Reader { return &Reader{From: r, Piece: readSize, Limit: limits.Value} }

func TestReplies(t *testing.T) {
	for _, whole := range []string{
		"+OK\r\n", "-ERR no\r\n", ":-12\r\n", "_\r\n", "#t\r\n", ",1.5\r\n", "(123456789012345678901\r\n",
		"$0\r\n\r\n", "$-1\r\n", "$5\r\na\r\nb\n\r\n", "=7\r\ntxt:abc\r\n", "!3\r\nERR\r\n",
		"*0\r\n", "*-1\r\n", "*2\r\n*1\r\n:1\r\n$1\r\nx\r\n", "~1\r\n+a\r\n", "%1\r\n+a\r\n*1\r\n:1\r\n",
		"|1\r\n+ttl\r\n:3\r\n$1\r\nx\r\n", ">2\r\n+message\r\n+x\r\n",
		"+" + strings.Repeat("x", readSize-10) + "\r\n",
		fmt.Sprintf("$%d\r\n%s\r\n", 3*readSize, strings.Repeat("y", 3*readSize)),
	} {
		t.Run(fmt.Sprintf("%.20q", whole), func(t *testing.T) {
			r := newReader(strings.NewReader(whole + "+next\r\n"))
			if err := r.Reply(); err != nil {
				t.Fatal(err)
			}
			if string(r.Raw()) != whole {
				t.Errorf("read %.60q", r.Raw())
			}
			if err := r.Reply(); err != nil || string(r.Raw()) != "+next\r\n" {
				t.Errorf("then read %.60q, %v", r.Raw(), err)
			}
			if err := r.Reply(); err != io.EOF {
				t.Errorf("then %v, want EOF", err)
			}
			cut := newReader(strings.NewReader(whole[:len(whole)-1]))
			if err := cut.Reply(); err != io.ErrUnexpectedEOF || string(cut.Raw()) != whole[:len(whole)-1] {
				t.Errorf("cut short: %v with %.60q", err, cut.Raw())
			}
		})
	}
}

func TestCommands(t *testing.T) {
	for in, want := range map[string][]string{
		"*1\r\n$4\r\nPING\r\n":                     {"PING"},
		"*2\r\n$3\r\nGET\r\n$4\r\na\r\nb\r\n":      {"GET", "a\r\nb"},
		"*3\r\n$3\r\nSET\r\n$0\r\n\r\n$1\r\nx\r\n": {"SET", "", "x"},
		"*0\r\n":  {},
		"*-1\r\n": {},
	} {
		t.Run(fmt.Sprintf("%q", in), func(t *testing.T) {
			r := newReader(strings.NewReader(in))
			args, err := r.Command()
			if err != nil || len(args) != len(want) {
				t.Fatalf("%q, %v, want %q", args, err, want)
			}
			for i := range want {
				if args[i] != want[i] {
					t.Errorf("argument %d is %q, want %q", i, args[i], want[i])
				}
			}
		})
	}
}

func TestMalformedStreamsKeepTheirBytes(t *testing.T) {
	for name, in := range map[string]string{
		"inline": "PING\r\n", "empty line": "\r\n", "bare newline": "*1\n", "no length": "*\r\n", "a length of letters": "*x\r\n",
		"below none": "*-2\r\n", "no such length": "*99999999999\r\n", "too long a string": "*1\r\n$999999999\r\n",
		"none in a command": "*1\r\n$-1\r\n", "a number in a command": "*1\r\n:1\r\n", "a string that goes on": "*1\r\n$1\r\nabc\r\n",
		"an endless line": "*" + strings.Repeat("1", 3*readSize),
	} {
		t.Run(name, func(t *testing.T) {
			r := newReader(strings.NewReader(in))
			_, err := r.Command()
			if !errors.Is(err, ErrMalformed) {
				t.Fatalf("error %v, want ErrMalformed", err)
			}
			checkBytes(t, r, in)
		})
	}
}

// checkBytes checks that the bytes read and the rest make up the input.
func checkBytes(t *testing.T, r *Reader, in string) {
	t.Helper()
	raw := bytes.Clone(r.Raw())
	rest, err := io.ReadAll(r.Rest())
	if err != nil {
		t.Fatal(err)
	}
	if got := string(raw) + string(rest); got != in {
		t.Errorf("bytes changed: %.60q became %.60q", in, got)
	}
}

func TestAnAnnouncedLengthTakesNoMemory(t *testing.T) {
	r := newReader(strings.NewReader(fmt.Sprintf("$%d\r\nabc", limits.Value/2)))
	if err := r.Reply(); err != io.ErrUnexpectedEOF {
		t.Fatal(err)
	}
	if cap(r.buf) > 4*readSize {
		t.Errorf("%d bytes taken for 3", cap(r.buf))
	}
}

func FuzzStreams(f *testing.F) {
	f.Add("*2\r\n$3\r\nGET\r\n$1\r\nk\r\n+OK\r\n")
	f.Add("*3\r\n$9\r\nsubscribe\r\n$1\r\nc\r\n:1\r\n")
	f.Add("|1\r\n+a\r\n%1\r\n+b\r\n_\r\n>0\r\n$-1\r\n*1000000000\r\n")
	f.Fuzz(func(t *testing.T, in string) {
		read := map[string]func(*Reader) error{
			"commands": func(r *Reader) error { _, err := r.Command(); return err },
			"replies":  (*Reader).Reply,
		}
		for name, next := range read {
			r := newReader(strings.NewReader(in))
			var got []byte
			var err error
			for err == nil {
				err = next(r)
				got = append(got, r.Raw()...)
			}
			rest, _ := io.ReadAll(r.Rest())
			if string(got)+string(rest) != in {
				t.Fatalf("%s: bytes changed: %q became %q and %q", name, in, got, rest)
			}
		}
	})
}

// Each way to read a command finds the same end, wherever the pieces are cut.
func FuzzCommand(f *testing.F) {
	for _, seed := range []string{"", "*0\r\n", "*1\r\n$9223372036854775807\r\n", "*2\r\n$1\r\na\r\n", strings.Repeat("long", 3000)} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		want := []string{"SET", text, ""}
		command := proto.Strings(want...)
		r := Reader{From: strings.NewReader(command + command + text), Piece: 7}
		for range 2 {
			if got, err := r.Command(); !slices.Equal(got, want) || string(r.Raw()) != command {
				t.Errorf("read %q, %v, want %q", got, err, want)
			}
		}
		if n, isValid := CommandLength([]byte(command + text)); n != len(command) || !isValid {
			t.Errorf("the length of %q is %d, valid: %t", command, n, isValid)
		}
		if n, isValid := CommandLength([]byte(command[:len(text)])); n != 0 || !isValid {
			t.Errorf("the length of a part of %q is %d, valid: %t", command, n, isValid)
		}
		if got := Strings([]byte(command)); !slices.Equal(got, want) {
			t.Errorf("the strings are %q, want %q", got, want)
		}
	})
}
