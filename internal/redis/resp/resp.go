// Package resp cuts a stream of Redis's protocol into commands and replies.
package resp

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
)

var (
	// ErrMalformed means that a stream is not Redis's protocol.
	ErrMalformed = errors.New("not Redis's protocol")
	// ErrLarge means that a command or a reply is larger than [Reader].Limit.
	ErrLarge = errors.New("more than is looked at")
)

const (
	maxLine  = 64 << 10  // as in Redis
	maxBulk  = 512 << 20 // the longest string, as in Redis
	maxCount = 1 << 31   // the most elements of an aggregate
	keepSize = 1 << 20   // the largest buffer that is reused
	lineEnd  = "\r\n"
)

// Reader reads one value at a time. It takes memory only for bytes that arrive, and not for those announced.
type Reader struct {
	From  io.Reader
	Piece int // the size of a read
	Limit int // the largest value; 0: no limit

	buf       []byte
	start, at int      // in buf: the current value, and its next byte
	words     [][2]int // the start and end of each, from start
	err       error    // of From
}

// Command reads an array of strings. They share one allocation. Redis does not answer an empty array.
func (r *Reader) Command() ([]string, error) {
	if err := r.scanStrings("*"); err != nil {
		return nil, r.fail(err)
	}
	return r.strings(), nil
}

// Reply reads one whole reply, or one push message.
func (r *Reader) Reply() error {
	r.start = r.at
	for left := 1; left > 0; left-- {
		kind, n, err := r.header("+-:_#,($=!*~>%|")
		switch {
		case err != nil:
		case isBulk(kind) && n >= 0:
			err = r.skipBulk(n)
		case kind == '*', kind == '~', kind == '>':
			left += max(n, 0)
		case kind == '%':
			left += 2 * max(n, 0)
		case kind == '|': // attributes, followed by what they belong to
			left += 2*max(n, 0) + 1
		}
		if err != nil {
			return r.fail(err)
		}
	}
	return nil
}

// Raw returns the bytes of the last value, until the next read. After an error, it has all that was taken from the stream.
func (r *Reader) Raw() []byte { return r.buf[r.start:r.at] }

// Rest returns the stream after the last value, unparsed. It replaces the reader.
func (r *Reader) Rest() io.Reader { return io.MultiReader(bytes.NewReader(r.buf[r.at:]), r.From) }

// HasBuffered reports whether bytes have arrived after the last value.
func (r *Reader) HasBuffered() bool { return r.at < len(r.buf) }

// Await waits for a byte after the last value, and reports whether it came.
func (r *Reader) Await() bool { return r.has(1) }

// CommandLength returns the length of the first command in b, or 0 if it is incomplete. An empty one is not valid.
func CommandLength(b []byte) (length int, isValid bool) {
	r := Reader{buf: b, err: io.EOF}
	switch err := r.scanStrings("*"); {
	case err != nil:
		return 0, errors.Is(err, io.EOF)
	case len(r.words) == 0:
		return 0, false
	}
	return r.at, true
}

// Strings returns the strings with which a command or a published message begins.
func Strings(message []byte) []string {
	r := Reader{buf: message, err: io.EOF, words: make([][2]int, 0, 8)}
	_ = r.scanStrings("*>") // it keeps the strings before the error
	return r.strings()
}

func (r *Reader) strings() []string {
	text, all := string(r.Raw()), make([]string, len(r.words))
	for i, w := range r.words {
		all[i] = text[w[0]:w[1]]
	}
	return all
}

// scanStrings finds the strings of an aggregate of one of the kinds.
func (r *Reader) scanStrings(kinds string) error {
	r.start, r.words = r.at, r.words[:0]
	_, count, err := r.header(kinds)
	for ; count > 0 && err == nil; count-- {
		var size int
		if _, size, err = r.header("$"); err != nil {
			break
		}
		if size < 0 {
			return fmt.Errorf("%w: an argument of length %d", ErrMalformed, size)
		}
		from := r.at - r.start
		if err = r.skipBulk(size); err == nil {
			r.words = append(r.words, [2]int{from, from + size})
		}
	}
	return err
}

// fail takes all buffered bytes, and tells a stream that ends inside a value from one that ends after it.
func (r *Reader) fail(err error) error {
	if r.at = len(r.buf); errors.Is(err, io.EOF) && r.at > r.start {
		return io.ErrUnexpectedEOF
	}
	return err
}

func isBulk(kind byte) bool { return kind == '$' || kind == '=' || kind == '!' }

// header reads a line and returns its type, which must be one of kinds, and its length if the type has one: -1 is a null.
func (r *Reader) header(kinds string) (kind byte, n int, err error) {
	if !r.has(1) {
		return 0, 0, r.err
	}
	if kind = r.buf[r.at]; strings.IndexByte(kinds, kind) < 0 {
		return 0, 0, fmt.Errorf("%w: a line begins %.20q, want one of %s", ErrMalformed, string(r.buf[r.at:]), kinds)
	}
	line, err := r.line()
	if err != nil || strings.IndexByte("+-:_#,(", kind) >= 0 {
		return kind, 0, err
	}
	n, err = strconv.Atoi(string(line[1:]))
	if err != nil || n < -1 || int64(n) > maxCount || isBulk(kind) && n > maxBulk {
		return 0, 0, fmt.Errorf("%w: length %.20q", ErrMalformed, string(line))
	}
	return kind, n, nil
}

// line reads a line and returns it without its end.
func (r *Reader) line() ([]byte, error) {
	if err := r.checkLimit(0); err != nil {
		return nil, err
	}
	for {
		rest := r.buf[r.at:]
		end := bytes.IndexByte(rest, '\n')
		switch {
		case end > 0 && rest[end-1] == '\r':
			r.at += end + 1
			return rest[:end-1], nil
		case end >= 0, len(rest) >= maxLine:
			return nil, fmt.Errorf("%w: a line without its end: %.20q", ErrMalformed, string(rest))
		case !r.has(len(rest) + 1):
			return nil, r.err
		}
	}
}

// skipBulk passes n bytes and the line end after them.
func (r *Reader) skipBulk(n int) error {
	if err := r.checkLimit(n); err != nil {
		return err
	}
	if !r.has(n + len(lineEnd)) {
		return r.err
	}
	if r.at += n + len(lineEnd); string(r.buf[r.at-len(lineEnd):r.at]) != lineEnd {
		return fmt.Errorf("%w: a string of %d bytes does not end there", ErrMalformed, n)
	}
	return nil
}

// checkLimit fails if n bytes more are too many for one value.
func (r *Reader) checkLimit(n int) error {
	if r.Limit > 0 && r.at-r.start+n > r.Limit {
		return fmt.Errorf("%w: over %d MiB", ErrLarge, r.Limit>>20)
	}
	return nil
}

// has waits for the next n bytes, and reports whether they came.
func (r *Reader) has(n int) bool {
	for r.at+n > len(r.buf) && r.err == nil {
		r.fill()
	}
	return r.at+n <= len(r.buf)
}

// fill drops the bytes before the current value, and reads once.
func (r *Reader) fill() {
	if r.start > 0 {
		kept := r.buf[r.start:]
		if cap(r.buf) > keepSize {
			r.buf = nil
		}
		r.buf, r.start, r.at = append(r.buf[:0], kept...), 0, r.at-r.start
	}
	r.buf = slices.Grow(r.buf, r.Piece)
	n, err := r.From.Read(r.buf[len(r.buf):][:r.Piece])
	r.buf, r.err = r.buf[:len(r.buf)+n], err
}
