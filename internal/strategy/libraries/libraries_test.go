package libraries_test

import (
	"testing"

	"github.com/lockchaos/simrun/internal/base/stack"
	"github.com/lockchaos/simrun/internal/history/check"
	"github.com/lockchaos/simrun/internal/strategy/libraries"
)

func TestFixInUnknownLibrary(t *testing.T) {
	const (
		forAuthor  = "compare the token and delete in one script"
		forAnybody = "stop the work when the lock is lost"
		forCaller  = "check when your code makes this call, and with which arguments. " +
			"Then look for an option or a newer version of acme; if none helps, accept the defect"
	)
	tests := []struct {
		name        string
		at          stack.Library
		usual, want string
	}{
		{"a lock's commands", stack.Library{Package: "acme", Line: "mutex.go:7"}, forAuthor, forCaller},
		{"the use of a lock", stack.Library{Package: "acme", Line: "mutex.go:7"}, forAnybody, forAnybody},
		{"a wrapper of a client", stack.Library{Package: "acme", Line: "client.go:7"}, forAuthor, forAuthor},
		{"no library", stack.Library{}, forAuthor, forAuthor},
	}
	for _, test := range tests {
		if got := libraries.Fix(check.Attribution{Library: test.at}, test.usual); got != test.want {
			t.Errorf("%s: Fix = %q, want %q", test.name, got, test.want)
		}
	}
}
