package gotest

import (
	"os"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/redis/go-redis/v9"
)

func TestAnotherGoRedisThanTheProjectsIsNamed(t *testing.T) {
	for version, differs := range map[string]bool{"v9.0.3": true, "v" + redis.Version(): false} {
		dir := t.TempDir()
		err := os.CopyFS(dir, fstest.MapFS{
			"go.mod":          {Data: []byte("module example.com/shop\nrequire " + goRedisModule + " " + version)},
			"locktest/go.mod": {Data: []byte("module example.com/shop/locktest\nreplace example.com/shop => ../")},
		})
		if err != nil {
			t.Fatal(err)
		}
		if said := otherGoRedis(dir + "/locktest/orders"); strings.Contains(said, "example.com/shop requires "+version) != differs {
			t.Errorf("with %s in the project: %q", version, said)
		}
	}
}
