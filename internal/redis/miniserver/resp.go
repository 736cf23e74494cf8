package miniserver

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/alicebob/miniredis/v2/proto"
	mini "github.com/alicebob/miniredis/v2/server"
)

// commandReader reads commands, which are arrays of bulk strings.
type commandReader struct {
	from  io.Reader
	buf   []byte   // starts with the current command
	at    int      // in buf, of the next byte
	words [][2]int // start and end in buf
	err   error
}

// next returns the words of a command. They share one allocation.
func (r *commandReader) next() ([]string, error) {
	r.words = r.words[:0]
	for n := r.length('*'); n > 0 && r.err == nil; n-- {
		size := r.length('$')
		r.words = append(r.words, [2]int{r.at, r.at + size})
		r.at += size + len("\r\n")
	}
	if !r.has(0) || r.err != nil || len(r.words) == 0 {
		return nil, cmp.Or(r.err, mini.ErrProtocol)
	}
	text, words := string(r.buf[:r.at]), make([]string, len(r.words))
	for i, w := range r.words {
		words[i] = text[w[0]:w[1]]
	}
	r.buf, r.at = append(r.buf[:0], r.buf[r.at:]...), 0
	return words, nil
}

// length reads a line such as "$5".
func (r *commandReader) length(kind byte) (n int) {
	const maxDigits = 9
	if r.has(1) && r.buf[r.at] == kind {
		for i := 1; i <= maxDigits && r.has(i+3) && r.buf[r.at+i]-'0' <= 9; i++ {
			n = 10*n + int(r.buf[r.at+i]-'0')
			if string(r.buf[r.at+i+1:][:2]) == "\r\n" {
				r.at += i + 3
				return n
			}
		}
	}
	r.err = cmp.Or(r.err, mini.ErrProtocol)
	return 0
}

// has waits for the next n bytes, and reports whether they came.
func (r *commandReader) has(n int) bool {
	for r.at+n > len(r.buf) && r.err == nil {
		r.fill()
	}
	return r.at+n <= len(r.buf)
}

func (r *commandReader) fill() {
	const piece = 4 << 10
	r.buf = slices.Grow(r.buf, piece)
	n, err := r.from.Read(r.buf[len(r.buf):][:piece])
	r.buf, r.err = r.buf[:len(r.buf)+n], err
}

// reply is an encoded reply.
type reply string

const (
	okay       reply = "+OK\r\n"
	nullBulk   reply = "$-1\r\n"
	nullArray  reply = "*-1\r\n"
	nullResp3  reply = "_\r\n"
	errSyntax  reply = "-ERR syntax error\r\n"
	errInteger reply = "-ERR value is not an integer or out of range\r\n"
)

var oneLine = strings.NewReplacer("\r", " ", "\n", " ")

func failure(format string, args ...any) reply {
	return reply("-" + oneLine.Replace(fmt.Sprintf(format, args...)) + "\r\n")
}

func integer(n int64) reply { return reply(":" + strconv.FormatInt(n, 10) + "\r\n") }

func bulk(s string) reply { return reply("$" + strconv.Itoa(len(s)) + "\r\n" + s + "\r\n") }

// array answers with one element for each item.
func array[T any](items []T, element func(T) reply) reply {
	b := fmt.Appendf(nil, "*%d\r\n", len(items))
	for _, item := range items {
		b = append(b, element(item)...)
	}
	return reply(b)
}

func list(elements ...reply) reply { return array(elements, func(r reply) reply { return r }) }

// mapOf encodes keys and their values in the client's protocol.
func (c *Client) mapOf(pairs ...reply) reply {
	if !c.resp3 {
		return list(pairs...)
	}
	_, elements, _ := strings.Cut(string(list(pairs...)), "\r\n")
	return reply(fmt.Sprintf("%%%d\r\n%s", len(pairs)/2, elements))
}

func (r reply) failed() bool { return strings.HasPrefix(string(r), "-") }

func (r reply) isNull() bool { return r == nullBulk || r == nullArray || r == nullResp3 }

// text is the content of a bulk string.
func (r reply) text() string {
	_, body, _ := strings.Cut(string(r), "\r\n")
	return strings.TrimSuffix(body, "\r\n")
}

// number is the value of an integer.
func (r reply) number() int64 {
	n, _ := parseInt(string(r[1 : len(r)-2]))
	return n
}

// paired nests each member of a flat array with its score, as RESP3 has it.
func (r reply) paired() reply {
	members, err := proto.ReadArray(string(r))
	if err != nil || len(members)%2 != 0 || len(members) > 0 && members[0][0] == '*' {
		return r
	}
	return array(slices.Collect(slices.Chunk(members, 2)), func(pair []string) reply { return reply(proto.Array(pair...)) })
}

// parseInt reads an integer as Redis does: without a plus sign or leading zeros.
func parseInt(s string) (n int64, valid bool) {
	n, err := strconv.ParseInt(s, 10, 64)
	return n, err == nil && (s == "0" || strings.TrimPrefix(s, "-")[0] > '0')
}
