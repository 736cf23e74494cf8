//go:build !linux

package realfiles

// Confine does nothing, because only Linux can enforce the rule.
func (Guard) Confine() error { return nil }
