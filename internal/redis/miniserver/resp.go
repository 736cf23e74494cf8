package miniserver

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/alicebob/miniredis/v2/proto"
)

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
