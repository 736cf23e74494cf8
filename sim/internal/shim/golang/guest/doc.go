// Package guest is the shim for Go. It runs inside a test that was compiled for wasip1, and serves the locks of
// one simulated client.
//
// Package golang redirects some functions of Go to this package. The user's packages may call those in their init,
// before this package has had its own. So its variables have no initial values, and it calls no other package
// of simrun before [Serve].
//
// One goroutine runs at a time, until it waits, so the variables need no mutex.
package guest
