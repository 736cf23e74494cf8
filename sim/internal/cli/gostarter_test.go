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
			if got := s.next[len(s.next)-1]; got != tt.next {
				t.Errorf("the last command is %q, want %q", got, tt.next)
			}
		})
	}
}
