// Package shard divides a run among independent machines. Each logs its work to one file, and
// resumes from that file after a kill. Packages runner and explore define the lines.
package shard

import (
	"encoding/json"
	"fmt"
	"strconv"
	"strings"
)

// Shard is one of several equal shares, counted from 1. The zero value is the whole.
type Shard struct {
	Number int `json:"number"`
	Of     int `json:"of"`
}

func (s Shard) String() string { return fmt.Sprintf("%d/%d", s.Number, s.Of) }

// Whole reports whether nothing is divided.
func (s Shard) Whole() bool { return s.Of == 0 }

// File is the name of the shard's file. The shards of a run may share a folder.
func (s Shard) File() string { return fmt.Sprintf("shard-%d-of-%d.jsonl", s.Number, s.Of) }

// Files is the pattern of the names that File returns.
const Files = "shard-*-of-*.jsonl"

// Share returns the shard's half-open range of n items. Shares differ by at most one item.
func (s Shard) Share(n int) (first, end int) {
	if s.Whole() {
		return 0, n
	}
	part := func(i int) int { return i*(n/s.Of) + i*(n%s.Of)/s.Of }
	return part(s.Number - 1), part(s.Number)
}

// most bounds the number of shards, so that the missing ones can be listed.
const most = 100_000

// Parse reads a shard such as 3/8.
func Parse(text string) (s Shard, err error) {
	number, of, found := strings.Cut(text, "/")
	s.Number, err = strconv.Atoi(number)
	if err == nil {
		s.Of, err = strconv.Atoi(of)
	}
	if !found || err != nil || s.Of < 1 || s.Of > most || s.Number < 1 || s.Number > s.Of {
		return Shard{}, fmt.Errorf("want a share from 1/N to N/N, such as 3/8")
	}
	return s, nil
}

// The variables of a Kubernetes Indexed Job. Kubernetes sets the index, which counts from
// 0; the manifest sets the other to the Job's completions.
const (
	IndexVariable = "JOB_COMPLETION_INDEX"
	CountVariable = "JOB_COMPLETIONS"
)

// FromEnvironment returns the shard that the variables of an Indexed Job name. It is the
// whole unless both are set: a Job may use its index for something else.
func FromEnvironment(get func(string) string) (Shard, error) {
	index, count := get(IndexVariable), get(CountVariable)
	if index == "" || count == "" {
		return Shard{}, nil
	}
	n, err := strconv.Atoi(index)
	s, bad := Parse(fmt.Sprintf("%d/%s", n+1, count))
	if err != nil || bad != nil {
		return Shard{}, fmt.Errorf("%s is %q and %s is %q: want an index from 0, and a larger count", IndexVariable, index, CountVariable, count)
	}
	return s, nil
}

// format is the version of the files. Each version only adds keys, so older files stay readable.
const format = 11

// Header is the first line of a shard's file.
type Header struct {
	Format  int               `json:"simrun_shard"`
	Verb    string            `json:"verb"`
	Shard   Shard             `json:"shard"`
	Simrun  string            `json:"simrun"`            // version of the program
	Program string            `json:"program,omitempty"` // checksum of a development build
	Began   string            `json:"began"`             // RFC 3339, UTC
	Flags   map[string]string `json:"flags"`             // as typed, without the flags that concern only one machine
	Locks   map[string]string `json:"locks,omitempty"`   // checksums of lock files, by path
	Plan    json.RawMessage   `json:"plan"`              // all that the result depends on
}
