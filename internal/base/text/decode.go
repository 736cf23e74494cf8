package text

import (
	"bytes"
	"io"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// NewReader normalizes a text file. It drops a byte order mark, converts marked UTF-16 to UTF-8, and
// turns CRLF and CR into LF.
func NewReader(r io.Reader) io.Reader {
	return &newlineReader{in: transform.NewReader(r, unicode.BOMOverride(transform.Nop))}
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
