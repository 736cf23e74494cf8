package proxy

import (
	"io"
	"regexp"

	"github.com/lockchaos/simrun/internal/base/limits"
	"github.com/lockchaos/simrun/internal/redis/resp"
)

const readSize = 64 << 10

func newReader(r io.Reader) *resp.Reader {
	return &resp.Reader{From: r, Piece: readSize, Limit: limits.Value}
}

// confirms reports whether a reply confirms the start or end of a subscription, and whether the
// connection's last subscription has ended.
func confirms(raw []byte) (yes, last bool) {
	m := confirmation.FindSubmatch(raw)
	return m != nil, m != nil && m[1] != nil && string(m[2]) == "0"
}

// confirmation matches an array or push of a subscribing command, a channel and a count.
var confirmation = regexp.MustCompile(`(?s)^[*>]3\r\n\$\d+\r\n[ps]?(un)?subscribe\r\n.*\r\n:(\d+)\r\n$`)

// publication matches the start of a published message.
var publication = regexp.MustCompile(`^[*>][34]\r\n\$\d\r\n[ps]?message\r\n`)
