package gotest

import (
	"flag"
	"os"
	"strings"
	"sync"
)

// disableCache keeps go test from caching the result of this package. go test runs a package again if a variable or
// a file in its log has changed. But the lock runs in other processes, so that log lacks what the lock has read.
//
// Go has no function for this. It caches nothing if the log has lost its first line.
var disableCache = sync.OnceValue(func() error {
	log := flag.Lookup("test.testlogfile")
	if log == nil || log.Value.String() == "" {
		return nil
	}
	const beyondBuffer = 64 << 10
	_ = os.Getenv(strings.Repeat("_", beyondBuffer)) // its entry makes package testing write the first line
	return os.Truncate(log.Value.String(), 0)
})
