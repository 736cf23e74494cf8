package reports

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/lockchaos/simrun/internal/dev/reporttest"
	"github.com/lockchaos/simrun/internal/report"
	"github.com/lockchaos/simrun/internal/report/page"
	"github.com/lockchaos/simrun/internal/report/store"
)

func TestResultsComeBackAsTheyWere(t *testing.T) {
	dir := t.TempDir()
	want := reporttest.WithMisfits(t, dir, "expiry", "gc-pause")
	if _, err := report.Write(t.Context(), dir, want, report.Options{}); err != nil {
		t.Fatal(err)
	}
	got, err := Read(dir)
	if err != nil {
		t.Fatal(err)
	}
	if d := cmp.Diff(want, got); d != "" {
		t.Error(d)
	}
	left, err := filepath.Glob(filepath.Join(dir, ".*"))
	if err != nil || len(left) > 0 {
		t.Errorf("temporary files are left: %v %v", left, err)
	}
}

func TestReadIsStrict(t *testing.T) {
	for name, tc := range map[string]struct {
		text string
		want error
	}{
		"empty":            {"", ErrResults},
		"not JSON":         {"\x00\x01", ErrResults},
		"not an object":    {"[]", ErrResults},
		"no version":       {"{}", ErrResults},
		"later version":    {`{"version":99,"more":1}`, ErrVersion},
		"unknown field":    {`{"version":1,"more":1}`, ErrResults},
		"unknown verdict":  {`{"version":1,"verdict":"perhaps"}`, ErrResults},
		"two documents":    {`{"version":1}{"version":1}`, ErrResults},
		"nameless":         {`{"version":1,"scenarios":[{"strategies":[]}]}`, ErrResults},
		"strategy twice":   {`{"version":1,"scenarios":[{"name":"a","strategies":[{"name":"b"},{"name":"b"}]}]}`, ErrResults},
		"guarantee":        {`{"version":1,"scenarios":[{"name":"a","strategies":[{"name":"b","guarantee":"fine","expectation":"changed"}]}]}`, ErrResults},
		"expectation":      {`{"version":1,"scenarios":[{"name":"a","strategies":[{"name":"b","guarantee":"holds"}]}]}`, ErrResults},
		"history outside":  {`{"version":1,"scenarios":[{"name":"a","strategies":[{"name":"b","history":"../x"}]}]}`, ErrResults},
		"history absolute": {`{"version":1,"scenarios":[{"name":"a","strategies":[{"name":"b","history":"/etc/passwd"}]}]}`, ErrResults},
	} {
		t.Run(name, func(t *testing.T) {
			if _, err := store.Decode(bytes.NewReader([]byte(tc.text))); !errors.Is(err, tc.want) {
				t.Errorf("got %v, want %v", err, tc.want)
			}
		})
	}
	if _, err := Read(t.TempDir()); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("absent file: got %v", err)
	}
}

// Each report can show every file that the decoder accepts.
func FuzzRead(f *testing.F) {
	var seed bytes.Buffer
	r := reporttest.WithMisfits(f, f.TempDir(), "gc-pause")
	r.Scenarios[0].Strategies = r.Scenarios[0].Strategies[:3]
	if err := store.Encode(&seed, r); err != nil {
		f.Fatal(err)
	}
	f.Add(seed.Bytes())
	f.Add([]byte(`{"version":1,"scenarios":[{"name":"a","strategies":[{"name":"b","wait_cdf_ms":[1]}]}]}`))
	f.Fuzz(func(t *testing.T, b []byte) {
		r, err := store.Decode(bytes.NewReader(b))
		if err != nil {
			if !errors.Is(err, ErrResults) && !errors.Is(err, ErrVersion) {
				t.Fatalf("an error of no known sort: %v", err)
			}
			return
		}
		var out bytes.Buffer
		for name, err := range map[string]error{
			"terminal": Terminal(&out, r, TerminalOptions{Width: 40, Details: true}),
			"junit":    JUnit(&out, r),
			"json":     store.Encode(&out, r),
			"html":     page.Report(&out, t.TempDir(), r, nil, nil),
		} {
			if err != nil {
				t.Errorf("%s: %v", name, err)
			}
		}
	})
}
