//go:build ci

package processes

import (
	"context"
	"net"
	"time"
)

// overlapDials closes a connection during a dial, and later the new one during a read.
func overlapDials() {
	dial := func() net.Conn {
		c, err := new(net.Dialer).DialContext(context.Background(), "tcp", nowhere)
		if err != nil {
			panic(err)
		}
		return c
	}
	first := dial()
	go first.Close()
	second, third := dial(), dial()
	defer third.Close()
	go func() { _, _ = second.Read(make([]byte, 1)) }()
	time.Sleep(time.Millisecond)
	_ = second.Close()
	_ = dial().Close()
}
