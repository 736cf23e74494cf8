package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"
)

func TestTheGoStarterUsesTheModuleAroundIt(t *testing.T) {
	t.Setenv("GOWORK", "")
	for name, tt := range map[string]struct {
		files      map[string]string
		differs    string
		from       string
		want, next string // want has words of go.mod
	}{
		"no module": {want: "module locktest", next: "go test"},
		"a major version": {
			files: map[string]string{"go.mod": "module example.com/shop/v2\r\n"},
			want:  "module example.com/shop/v2/locktest|example.com/shop/v2 v2.0.0-|example.com/shop/v2 => ..", next: "go test",
		},
		"replacements, from a subfolder": {
			files: map[string]string{"go.mod": "module shop\nreplace a.io/x => ./third/x\nreplace a.io/y v1.0.0 => b.io/y v1.1.0\n"}, from: "test",
			want: "module shop/test/locktest|shop => ../..|a.io/x => ../../third/x|a.io/y v1.0.0 => b.io/y v1.1.0", next: "go test",
		},
		"the replacements of a workspace's modules": {
			files: map[string]string{
				"go.work": "use ./api\nuse ./lib\nreplace a.io/y => ./y\n", "api/go.mod": "module a.io/api\n",
				"lib/go.mod": "module a.io/lib\nreplace a.io/x => ../fork\nreplace a.io/y => ../old\nreplace a.io/api => b.io/api v1.0.0\n",
			}, from: "api",
			want: "a.io/x => ../../fork|a.io/y => ../../y|a.io/api => ..", next: "GOWORK=off go test",
		},
		"the service's own simrun": {
			files: map[string]string{"go.mod": "module shop\nreplace " + simrunModule + " => ./tools/simrun\n"}, want: simrunModule + " => ../tools/simrun", next: "go test",
		},
		"an older go-redis": {
			files: map[string]string{"go.mod": "module shop\nrequire " + goRedisModule + " v9.7.3\n"}, next: "go test", differs: "your service v9.7.3",
		},
		"a newer go-redis": {files: map[string]string{"go.mod": "module shop\nrequire " + goRedisModule + " v9.999.0\n"}, next: "go test"},
		"a vendor folder":  {files: map[string]string{"go.mod": "module shop\n", "vendor/modules.txt": ""}, next: "go test", differs: "vendor"},
		"a workspace": {
			files: map[string]string{"go.work": "use ./api\nuse ./lib\n", "api/go.mod": "module a.io/api\n", "lib/go.mod": "module a.io/lib\n"}, from: "api",
			want: "module a.io/api/locktest|a.io/api => ..|a.io/lib => ../../lib", next: "GOWORK=off go test",
		},
	} {
		t.Run(name, func(t *testing.T) {
			dir, files := t.TempDir(), fstest.MapFS{}
			for file, text := range tt.files {
				files[file] = &fstest.MapFile{Data: []byte(text)}
			}
			if err := os.CopyFS(dir, files); err != nil {
				t.Fatal(err)
			}
			s, err := goStarter(filepath.Join(dir, tt.from))
			if err != nil {
				t.Fatal(err)
			}
			for want := range strings.SplitSeq(tt.want+"|"+simrunModule+" => ", "|") {
				if got := s.files["locktest/go.mod"]; !strings.Contains(got, want) {
					t.Errorf("go.mod lacks %q:\n%s", want, got)
				}
			}
			if _, said, _ := strings.Cut(strings.Join(s.next, "\n"), "# the test "); !strings.Contains(said, tt.differs) || tt.differs == "" && said != "" {
				t.Errorf("it says %q, want %q", said, tt.differs)
			}
			if got := s.next[len(s.next)-1]; got != tt.next {
				t.Errorf("the last command is %q, want %q", got, tt.next)
			}
		})
	}
}
