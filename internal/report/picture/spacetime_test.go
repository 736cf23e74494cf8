package picture

import (
	"bytes"
	"encoding/xml"
	"errors"
	"io"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/historytest"
	"github.com/lockchaos/simrun/internal/dev/reporttest"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/report/evidence"
)

// The picture of a violation is the contract: look at it after -update.
func TestSpaceTime(t *testing.T) {
	for _, tt := range []struct {
		scenario string
		lock     int
		property string
	}{
		{"gc-pause", 2, "overlap"},
		{"expiry", 0, "stale-write"},
	} {
		h, events := reporttest.ToyHistory(tt.scenario, reporttest.ToyLocks[tt.lock])
		var b bytes.Buffer
		v := first(t, h, events, tt.property)
		p := SpaceTime(evidence.New(h, events, &v))
		mustSay(t, p, "|Scenario "+tt.scenario, "|Damage: ")
		if err := p.File().WriteSVG(&b); err != nil {
			t.Fatal(err)
		}
		checkXML(t, b.String())
		reporttest.Golden(t, "spacetime-"+tt.scenario+".svg", b.Bytes())
	}
}

func first(t *testing.T, h history.Header, events []history.Event, property string) check.Violation {
	t.Helper()
	j := check.NewJudge(h)
	historytest.Record(h, events, j.Event)
	for _, v := range j.Report().Violations {
		if v.Property == property {
			return v
		}
	}
	t.Fatalf("the toy does not show %s", property)
	return check.Violation{}
}

func checkXML(t *testing.T, svg string) {
	t.Helper()
	for _, css := range []string{"<style", "var(", "class="} {
		if strings.Contains(svg, css) {
			t.Errorf("the file has %s, which image viewers ignore", css)
		}
	}
	for d := xml.NewDecoder(strings.NewReader(svg)); ; {
		if _, err := d.Token(); errors.Is(err, io.EOF) {
			return
		} else if err != nil {
			t.Fatalf("%v in %s", err, svg)
		}
	}
}

// Even an odd history gives valid SVG.
func TestSpaceTimeOfOddHistories(t *testing.T) {
	odd := []history.Event{
		{Seq: 1, At: 5, Kind: history.Waiting, Client: "<&\"'"},
		{Seq: 2, At: 5, Kind: history.Command, Client: "<&\"'", Detail: "</text>"},
		{Seq: 3, At: 5, Kind: history.Locked, Client: "<&\"'", Dur: 1},
		{Seq: 7, At: 5, Kind: history.Wrote, Client: "nobody"},
		{Seq: 8, At: 4, Kind: history.Fired, Fault: "1:pause", Client: "B", Dur: 9},
		{Seq: 9, At: 9e18, Kind: history.Expired, Owner: "A"},
	}
	for n := range odd {
		for _, clients := range [][]string{nil, {"A", "<&\"'"}} {
			v := check.Violation{Property: "overlap", Events: []int{odd[0].Seq, odd[n].Seq, 99}}
			var b bytes.Buffer
			if err := SpaceTime(evidence.New(history.Header{Clients: clients}, odd[:n+1], &v)).File().WriteSVG(&b); err != nil {
				t.Fatal(err)
			}
			checkXML(t, b.String())
		}
	}
	if SpaceTime(evidence.New(history.Header{}, nil, &check.Violation{})) != nil {
		t.Error("a violation without events was drawn")
	}
}
