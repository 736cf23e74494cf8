// Package packages installs the wheel, the npm package and the jar from their files into new projects, and runs
// those projects' tests without Go. It needs Linux, Node, a JDK, Maven, -tags ci and
//
//	export SIMRUN_PYTHON=$(.ci/packages)
package packages
