package text

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"io"
	"unicode/utf16"
	"unicode/utf8"
)

// NewReader normalizes a text file. It drops a byte order mark, converts marked UTF-16 to UTF-8, and
// turns CRLF and CR into LF.
func NewReader(r io.Reader) io.Reader {
	in := bufio.NewReader(r)
	mark, _ := in.Peek(3) // the next read meets the error again
	r = in
	skip := 0
	switch {
	case bytes.HasPrefix(mark, []byte("\xef\xbb\xbf")):
		skip = 3
	case bytes.HasPrefix(mark, []byte("\xff\xfe")):
		skip, r = 2, &utf16Reader{in: in, order: binary.LittleEndian}
	case bytes.HasPrefix(mark, []byte("\xfe\xff")):
		skip, r = 2, &utf16Reader{in: in, order: binary.BigEndian}
	}
	_, _ = in.Discard(skip) // these bytes are buffered
	return &newlineReader{in: r}
}

// Decode is [NewReader] for a file in memory.
func Decode(src []byte) []byte {
	out, _ := io.ReadAll(NewReader(bytes.NewReader(src))) // reading memory cannot fail
	return out
}

type newlineReader struct {
	in      io.Reader
	afterCR bool
}

func (r *newlineReader) Read(p []byte) (int, error) {
	n, err := r.in.Read(p)
	if !r.afterCR && bytes.IndexByte(p[:n], '\r') < 0 {
		return n, err
	}
	out := p[:0]
	for _, c := range p[:n] {
		if c == '\r' {
			out = append(out, '\n')
		} else if c != '\n' || !r.afterCR {
			out = append(out, c)
		}
		r.afterCR = c == '\r'
	}
	return len(out), err
}

// utf16Reader converts UTF-16 to UTF-8.
type utf16Reader struct {
	in    *bufio.Reader
	order binary.ByteOrder
	out   bytes.Buffer
}

func (r *utf16Reader) Read(p []byte) (int, error) {
	for r.out.Len() < len(p) {
		b, err := r.in.Peek(4)
		if len(b) == 0 && r.out.Len() == 0 {
			return 0, err
		} else if len(b) == 0 {
			break
		}
		c, size := utf8.RuneError, 1
		if len(b) >= 2 {
			c, size = rune(r.order.Uint16(b)), 2
		}
		if len(b) == 4 {
			if pair := utf16.DecodeRune(c, rune(r.order.Uint16(b[2:]))); pair != utf8.RuneError {
				c, size = pair, 4
			}
		}
		r.out.WriteRune(c)
		_, _ = r.in.Discard(size) // these bytes are buffered
	}
	return r.out.Read(p)
}
