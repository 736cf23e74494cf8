package redisserver

import (
	"errors"
	"slices"
	"testing"
)

func TestList(t *testing.T) {
	for _, tt := range []struct {
		spec string
		n    int
		want []string // nil: it is refused
	}{
		{Miniredis, 3, []string{Miniredis, Miniredis, Miniredis}},
		{"localhost:1", 1, []string{"localhost:1"}},
		{"localhost:1,localhost:2", 1, []string{"localhost:1", "localhost:2"}},
		{"localhost:1,localhost:2", 3, nil},
		{"localhost:1,localhost:1", 2, nil},
		{"localhost:1,redis-server", 2, nil},
		{"redis://:a,b@localhost:1", 1, []string{"redis://:a,b@localhost:1"}},
		{"redis://:a@localhost:1,redis://:a@localhost:2", 2, []string{"redis://:a@localhost:1", "redis://:a@localhost:2"}},
	} {
		got, err := List(tt.spec, tt.n)
		if !slices.Equal(got, tt.want) || (tt.want == nil) != errors.Is(err, ErrList) {
			t.Errorf("%d of %s: %v, %v; want %v", tt.n, tt.spec, got, err, tt.want)
		}
	}
}
