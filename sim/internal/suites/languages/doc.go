// Package languages tests that simrun judges a lock in Python, Node or Java as it judges the same lock in Go.
//
// The tests need the packages of the example locks:
//
//	export SIMRUN_PYTHON=$(.ci/packages)
//
// Those for Java need a JDK and Maven. SIMRUN_JAVA may name another JDK's program java.
package languages
