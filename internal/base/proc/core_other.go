//go:build !linux

package proc

// Pin does nothing. Only Linux lets a process choose its cores.
func Pin(pid, nth int) {}

// Accompany does nothing; see [Pin].
func Accompany(pid int) {}
