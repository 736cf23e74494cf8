package engine

import (
	"testing"

	"github.com/redis/go-redis/v9"
)

// Which script a command calls, by whatever name.
func TestScripts(t *testing.T) {
	const first, second = "return 1", "return 2"
	digest := func(script string) string { return redis.NewScript(script).Hash() }
	var s Scripts
	for _, step := range []struct {
		name string
		args []string
		want string
	}{
		{"evalsha", []string{digest(first), "0"}, ""},
		{"eval", []string{first, "0"}, first},
		{"evalsha", []string{digest(first), "0"}, first},
		{"script", []string{"LOAD", second}, ""},
		{"evalsha_ro", []string{digest(second), "0"}, second},
		{"fcall", []string{"renew", "0"}, "renew"},
		{"set", []string{"k", "v"}, ""},
		{"eval", nil, ""},
	} {
		if got := s.Command("A", step.name, step.args).Text; got != step.want {
			t.Errorf("%s %q calls %q, want %q", step.name, step.args, got, step.want)
		}
	}
}
