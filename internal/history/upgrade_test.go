package history

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
)

func TestOldSentencesBecomeFields(t *testing.T) {
	const goroutine = "goroutine started by main.renew is still there"
	for _, tt := range []struct {
		version      int
		stored, want Event
	}{
		{3, Event{Kind: Residue, Detail: goroutine, Text: "stack"}, NewResidue(LeftGoroutine, goroutine+"\n\nstack")},
		{3, Event{Kind: Residue, Detail: "key subscriptions is left without expiry"}, NewResidue(LeftKey, "key subscriptions is left without expiry")},
		{2, Event{Kind: Residue, Detail: "subscription to key is still there"}, NewResidue(LeftSubscription, "subscription to key is still there")},
		{1, Event{Kind: Residue, Detail: "2 pattern subscriptions are still there"}, NewResidue(LeftSubscription, "2 pattern subscriptions are still there")},
		{3, NewResidue(LeftKey, "read before"), NewResidue(LeftKey, "read before")},
		{3, Event{Kind: Finding, Detail: "blocked", Text: "New did not return"}, Event{Kind: Finding, Detail: "blocked", Text: "New did not return", Call: InNew}},
		{3, Event{Kind: Finding, Detail: "blocked", Text: "start of client A"}, Event{Kind: Finding, Detail: "blocked", Text: "start of client A", Call: InNew}},
		{3, Event{Kind: Finding, Detail: "blocked", Text: "Release of client A"}, Event{Kind: Finding, Detail: "blocked", Text: "Release of client A", Call: InRelease}},
		{1, Event{Kind: Finding, Detail: "panic: nil map", Text: "stack"}, Event{Kind: Finding, Detail: "panic", Text: "nil map\n\nstack"}},
		{4, Event{Kind: Finding, Detail: "blocked", Text: "New words"}, Event{Kind: Finding, Detail: "blocked", Text: "New words"}},
	} {
		tt.stored.Seq, tt.want.Seq = 1, 1
		line, err := json.Marshal(tt.stored)
		if err != nil {
			t.Fatal(err)
		}
		file := fmt.Sprintf("{\"version\":%d}\n%s\n{\"n\":2,\"t\":0,\"k\":\"end\"}\n", tt.version, line)
		_, events, err := ReadAll(strings.NewReader(file), "old.jsonl")
		if err != nil {
			t.Fatal(err)
		}
		if events[0] != tt.want {
			t.Errorf("%s of version %d is read as %+v, want %+v", line, tt.version, events[0], tt.want)
		}
	}
}

func TestShutdownWithoutCloseInEachVersion(t *testing.T) {
	for _, tt := range []struct {
		version       int
		fields        string
		closesNothing bool
	}{
		{4, ``, false},
		{7, ``, false},
		{7, `,"answered":6`, false},
		{7, `,"answered":5`, true},
		{8, ``, true},
		{8, `,"call":"close","answered":5`, false},
	} {
		const file = `{"version":%d}
{"n":1,"t":5,"k":"closed","detail":"shutdown"%s}
{"n":2,"t":9,"k":"end"}
`
		_, events, err := ReadAll(strings.NewReader(fmt.Sprintf(file, tt.version, tt.fields)), "old.jsonl")
		if err != nil {
			t.Fatal(err)
		}
		if got := events[0].ClosesNothing(); got != tt.closesNothing {
			t.Errorf("version %d with %q: ClosesNothing is %v", tt.version, tt.fields, got)
		}
	}
}
