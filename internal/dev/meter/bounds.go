//go:build linux

package main

// counts has the things that make a push slow.
type counts struct {
	nestedBuilds int // programs that tests link
	flavours     int // builds of go-redis and all that needs it; each takes minutes
	interpreters int // starts of Python, Node or Java for an adapter
	wholeTests   int // of a lock that passes, with its guarantee
}

// bounds has the most that a push may count. To add a costly test, delete another, or give it testneeds.OnlyAtNight.
// The interpreters have a margin, because a machine with more cores starts more. internal/dev/layout bounds the test
// binaries.
var bounds = counts{nestedBuilds: 11, flavours: 2, interpreters: 180, wholeTests: 9}
