package pool

import (
	"strings"
	"testing"
)

func TestStuckTimeNamesTheLineThatWaits(t *testing.T) {
	for state, remedy := range map[string]string{
		"select":              "make the channel in New",
		"chan receive":        "make the channel in New",
		"sync.WaitGroup.Wait": "make it in New",
		"IO wait":             "live mode",
		"sync.Mutex.Lock":     "unlock it before the I/O",
	} {
		f := classify("goroutine 7 [" + state + ", synctest bubble 1]:\ninternal/sync.runtime_SemacquireMutex(0x0)\n\t/go/src/runtime/sema.go:95 +0x25\nexample.com/shop.(*Lock).undo(0xc000100000)\n\t/shop/lock.go:42 +0x1d\n")
		if !strings.Contains(f.Detail, "lock.go:42 waits") || !strings.Contains(f.Detail, remedy) {
			t.Errorf("%s: %s", state, f.Detail)
		}
	}
}
