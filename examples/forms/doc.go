// Package forms is a sound Redis lock made of small parts, and a wrong form of one part for each
// defect that simrun reports. "simrun explain" quotes both.
//
// To copy the lock, leave out the files wrong*.go. Read lock.go first, and then acquire.go, hold.go
// and release.go. Each of the other files adds one option.
//
// Goals: a lock that is short enough to read, that passes all of simrun's tests, and that works on Redis Cluster.
// Non-goals: a quorum of servers, and sharing one Lock between goroutines. Package lock
// is the library for services.
//
// The lock needs Redis 6.2 or later. The lease is the key's TTL.
package forms
