package shard

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/base/proc"
	"github.com/lockchaos/simrun/internal/base/text"
)

// Part is a shard's file with its header.
type Part struct {
	Path   string
	Header Header
}

func (p Part) String() string { return fmt.Sprintf("shard %s (%s)", p.Header.Shard, p.Path) }

// Open reads the headers of files, and checks them with [Complete].
func Open(files []string, own Header) ([]Part, error) {
	var parts []Part
	for _, file := range files {
		h, err := ReadHeader(file)
		if err != nil {
			return nil, err
		}
		parts = append(parts, Part{Path: file, Header: h})
	}
	return parts, Complete(parts, own)
}

// Complete checks that the parts are all the shards of one run. They must all come from one program:
// the one in the header like, or another version.
func Complete(parts []Part, like Header) error {
	if len(parts) == 0 {
		return fmt.Errorf("there is no shard")
	}
	first := parts[0]
	if !slices.ContainsFunc(parts, func(p Part) bool { return p.Header.HasVersionOf(like) || p.sameProgram(first.Header) != nil }) {
		like = first.Header
	}
	seen := map[int]Part{}
	for _, p := range parts {
		if err := p.sameProgram(like); err != nil {
			return err
		}
		if err := p.sameRun(first); err != nil {
			return err
		}
		if other, twice := seen[p.Header.Shard.Number]; twice {
			return fmt.Errorf("shard %s is there twice: %s and %s; leave one of them out", p.Header.Shard, other.Path, p.Path)
		}
		seen[p.Header.Shard.Number] = p
	}
	var missing []string
	for n := 1; n <= first.Header.Shard.Of; n++ {
		if _, found := seen[n]; !found {
			missing = append(missing, Shard{n, first.Header.Shard.Of}.String())
		}
	}
	if n := len(missing); n > 0 {
		if n > 10 {
			missing = append(missing[:10], "…")
		}
		return fmt.Errorf("%s missing: %s", text.Count(n, "shard"), strings.Join(missing, ", "))
	}
	return nil
}

// HasVersionOf reports whether a stored header has the version of this program, whose header is own.
// Development builds share one name, so an older format also marks another version.
func (h Header) HasVersionOf(own Header) bool {
	isOlder := 0 < h.Format && h.Format < format
	return h.Simrun == own.Simrun && !isOlder
}

// sameProgram rejects a part from another program, whose seeds may give other runs.
func (p Part) sameProgram(like Header) error {
	switch {
	case p.Header.Simrun != like.Simrun:
		return fmt.Errorf("%s was made by version %s, and this is %s: use the same for all", p, p.Header.Simrun, like.Simrun)
	case p.Header.Program != like.Program:
		return fmt.Errorf("%s was made by another build of %s: use the same for all", p, like.Simrun)
	}
	return nil
}

// sameRun checks that two parts belong to one run. Its error names the flag that differs.
func (p Part) sameRun(other Part) error {
	a, b := p.Header, other.Header
	if a.Verb != b.Verb {
		return fmt.Errorf("%s is of %s, and %s of %s", p, a.Verb, other, b.Verb)
	}
	if a.Shard.Of != b.Shard.Of {
		return fmt.Errorf("%s and %s are of runs that were divided in different ways", p, other)
	}
	if len(a.Locks) > 0 && len(b.Locks) > 0 && !maps.Equal(a.Locks, b.Locks) {
		return fmt.Errorf("%s was run with other lock specs than %s", p, other)
	}
	if bytes.Equal(a.Plan, b.Plan) {
		return nil
	}
	given := func(h Header, flag string) string {
		if value, ok := h.Flags[flag]; ok {
			return "-" + flag + " " + value
		}
		return "no -" + flag
	}
	names := slices.AppendSeq(slices.Collect(maps.Keys(a.Flags)), maps.Keys(b.Flags))
	slices.Sort(names)
	for _, flag := range names {
		if given(a, flag) != given(b, flag) {
			return fmt.Errorf("%s was run with %s, and %s with %s", p, given(a, flag), other, given(b, flag))
		}
	}
	return fmt.Errorf("%s was run with other files than %s", p, other)
}

// Continues checks that old comes from the same run and program as p.
func (p Part) Continues(old Part) error {
	err := old.sameProgram(p.Header)
	if err == nil {
		err = p.sameRun(old)
	}
	if err != nil {
		return fmt.Errorf("%w: %w; to begin anew, remove the old one or use another folder", ErrForeign, err)
	}
	return nil
}

// ThisProgram returns a header that identifies this program. A development build needs a checksum.
func ThisProgram() (h Header, err error) {
	h.Simrun = proc.Version()
	if !strings.Contains(h.Simrun, "(devel)") && !strings.Contains(h.Simrun, "+dirty") {
		return h, nil
	}
	path, err := os.Executable()
	if err != nil {
		return h, err
	}
	f, err := os.Open(path)
	if err != nil {
		return h, err
	}
	defer f.Close()
	sum := sha256.New()
	_, err = io.Copy(sum, f)
	h.Program = fmt.Sprintf("%x", sum.Sum(nil)[:8])
	return h, err
}

// SetAside renames the file at path if another program than own's has made it, and returns that
// program, such as "version v1.2.0". It leaves any other file for [Resume] to read or refuse.
func SetAside(path, to string, own Header) (madeBy string, err error) {
	old, _ := ReadHeader(path) // the header of a newer format comes with an error
	switch {
	case old.Format < 1:
		return "", nil
	case old.Simrun != own.Simrun:
		madeBy = "version " + old.Simrun
	case old.Program != own.Program:
		madeBy = "another build of version " + old.Simrun
	default:
		return "", nil
	}
	return madeBy, os.Rename(path, to)
}

// Resume reads the file of an earlier attempt at the shard h, if there is one, and copies its start
// time to h. Errors use name for the new attempt.
func Resume(path, name string, h *Header, take func(Header, json.RawMessage) error) error {
	old, err := ReadHeader(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err == nil {
		err = Part{name, *h}.Continues(Part{path, old})
	}
	if err != nil {
		return err
	}
	h.Began = old.Began
	_, err = Read(path, take)
	return err
}
