// Package walk has the code of docs/red-to-green.md. [Lock] is the SETNX lock that the
// page starts with, and [TokenLock] is the same lock with a safe release.
//
// The page's tests run every scenario, and the first fails on purpose, so they need a flag:
//
//	go test ./examples/walk -run TestLock -walk
package walk
