// Package lockspec reads a lock that is written as Redis commands and Lua scripts in a YAML
// file. docs/lock-specs.md describes the format.
//
// Goals: a lock without Go; each mistake is reported at its line.
// Non-goals: subscriptions, transactions, re-entrance and several servers.
package lockspec

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/goccy/go-yaml/ast"
	"github.com/goccy/go-yaml/token"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/base/yamlfile"
	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/sim/adapter"
	"github.com/lockchaos/simrun/sim/internal/strategy"
)

// MaxSize is the size of the largest lock file, in bytes.
const MaxSize = 16 << 10

// Error is a mistake in a lock file.
type Error struct {
	File string
	Line int // from 1
	Msg  string
}

func (e *Error) Error() string { return text.OneLine(fmt.Sprintf("%s:%d: %s", e.File, e.Line, e.Msg)) }

func errorAt(line int, format string, args ...any) *Error {
	return &Error{Line: line, Msg: fmt.Sprintf(format, args...)}
}

// spec is the content of a lock file.
type spec struct {
	file                        string // its name in findings
	accept                      acceptList
	summary, like               string
	acquire, renew, release     []step
	retry, renewEvery, validFor period
	renewTimeout                period
	maxRenewals                 int // 0: no limit
	stopOnLoss, cleanUp, fence  bool
	keeps                       []string
	lease                       time.Duration // 0: the scenario's
	maxWork                     time.Duration // 0: not declared
	permits                     int           // 0: a mutex
	thresholds                  lockinfo.Thresholds
	bySections, claim           bool
	lines                       map[string]int // where each key stands
}

// fields maps each key of a lock file to its place in s.
func (s *spec) fields() map[string]any {
	return map[string]any{
		"summary": &s.summary, "like": &s.like, "accept": &s.accept, "keeps": &s.keeps,
		"acquire": &s.acquire, "renew": &s.renew, "release": &s.release,
		"retry": &s.retry, "renew-every": &s.renewEvery, "valid-for": &s.validFor, "max-renewals": &s.maxRenewals,
		"stop-on-loss": &s.stopOnLoss, "clean-up": &s.cleanUp, "fence": &s.fence, "thresholds": &s.thresholds,
		"permits": &s.permits, "by-sections": &s.bySections, "lease": &s.lease, "max-work": &s.maxWork, "claim": &s.claim,
		"renew-timeout": &s.renewTimeout,
	}
}

// SetsRenewal reports whether a lock file has its own time between renewals, and so ignores a scenario's.
func SetsRenewal(src []byte) bool {
	s, err := parse(src)
	return err == nil && s.renewEvery != period{}
}

// Read returns the text of a lock file, cut just beyond [MaxSize].
func Read(path string) ([]byte, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	return io.ReadAll(io.LimitReader(text.NewReader(f), MaxSize+1))
}

// Parse makes a strategy with the given name from the text of a lock file. A mistake in the text
// is an [*Error]. Parse runs no step; [Check] does.
func Parse(name string, src []byte) (strategy.Strategy, error) {
	a, err := ParseAdapter(name, src)
	return strategy.Of(a), err
}

// ParseAdapter is [Parse] for the public API.
func ParseAdapter(name string, src []byte) (adapter.Strategy, error) {
	s, err := parse(src)
	if err == nil {
		err = s.checkAccepted()
	}
	if err != nil {
		if mistake, ok := errors.AsType[*Error](err); ok {
			mistake.File = name
		}
		return adapter.Strategy{}, err
	}
	s.file = filepath.ToSlash(name)
	return adapter.Strategy{
		Name: name, Summary: text.OneLine(s.summary), Like: s.like, Accept: s.accept,
		New:   func(e strategy.Env) (lock.Locker, error) { return &locker{s, e}, nil },
		Keeps: func(key string) []string { return values{key: key}.fill(s.keeps) },

		Lease: s.lease, MaxWork: s.maxWork, Permits: s.permits, BySections: s.bySections || s.storesTimes(), Claim: s.claim,
		Thresholds: strategy.Thresholds(s.thresholds),
	}, nil
}

func (s *spec) checkAccepted() error {
	if err := lockinfo.CheckAccept(s.accept); err != nil {
		return errorAt(s.lines["accept"], "%v", err)
	}
	if _, known := strategy.Lookup(s.like); s.like != "" && (!known || lockinfo.IsPath(s.like)) {
		return errorAt(s.lines["like"], "%.40q is no reference lock; use one such as token or guarded", s.like)
	}
	return nil
}

// addsToKey matches a ZADD to the lock's key itself.
var addsToKey = regexp.MustCompile(`(?i)zadd\W+(KEYS\[1\]|KEY)\s*[,\s]\s*[^.\s]`)

// storesTimes reports whether the key holds a time or a sorted set of times, and so shows no owner.
func (s *spec) storesTimes() bool {
	sorted := slices.ContainsFunc(s.acquire, func(s step) bool { return addsToKey.MatchString(s.source) })
	return uses(s.acquire, "NOW") && (sorted || !uses(s.acquire, "TOKEN"))
}

// readYAML returns the file's document, or nil.
func readYAML(src []byte) (ast.Node, error) {
	if src = text.Decode(src); len(src) <= MaxSize {
		// Text that is copied from a web page often has no-break spaces.
		src = bytes.ReplaceAll(src, []byte("\u00a0"), []byte(" "))
	}
	root, m := yamlfile.Format{Name: "lock spec", MaxSize: MaxSize}.Parse(src)
	if m == nil {
		return root, nil
	}
	if err := acceptMistake(src, m.Line); err != nil && m.Kind == yamlfile.Syntax {
		return nil, err
	}
	if m.Kind == yamlfile.Syntax || m.Hint == "" {
		m.Hint = "put | after the key, and indent its commands, script or text below it with spaces"
	}
	return nil, errorAt(m.Line, "%s; %s", m.Msg, m.Hint)
}

func parse(src []byte) (*spec, error) {
	const example = "acquire: SET KEY TOKEN NX PX LEASE"
	root, err := readYAML(src)
	if err != nil {
		return nil, err
	}
	keys, ok := root.(*ast.MappingNode)
	if !ok {
		return nil, errorAt(1, "a lock spec is one YAML document with lines such as %q", example)
	}
	s := &spec{retry: period{fixed: 100 * time.Millisecond}}
	if s.lines, err = readFields(keys, s.fields()); err != nil {
		return nil, err
	}
	for _, key := range []string{"renew-every", "renew-timeout", "max-renewals", "stop-on-loss"} {
		if line := s.lines[key]; line > 0 && s.renew == nil {
			return nil, errorAt(line, "%s needs renew; add it, or remove this line", key)
		}
	}
	switch {
	case s.acquire == nil:
		return nil, errorAt(1, "acquire is missing; add a line such as %q", example)
	case s.release == nil && !s.claim:
		return nil, errorAt(1, "release is missing; add a line such as %q, or %q if the key stays until it expires", "release: DEL KEY", "claim: true")
	case s.release == nil && s.cleanUp:
		return nil, errorAt(s.lines["clean-up"], "clean-up needs release; add it, or remove this line")
	}
	return s, nil
}

// readFields stores each value of a mapping in its field, and returns the lines of the keys.
func readFields(m *ast.MappingNode, fields map[string]any) (map[string]int, error) {
	lines := map[string]int{}
	for _, entry := range m.Values {
		key, line := entry.Key.GetToken().Value, entry.Key.GetToken().Position.Line
		field, known := fields[key]
		switch {
		case !known:
			return nil, errorAt(line, "unknown key %.40q; %s", key, text.Suggest(key, slices.Sorted(maps.Keys(fields))))
		case entry.Value.Type() == ast.NullType && key == "success":
			return nil, errorAt(line, "success has no value; write nil for Redis's null reply")
		case entry.Value.Type() == ast.NullType:
			return nil, errorAt(line, "%s has no value; add one, or remove this line", key)
		}
		if err := readField(entry.Value, field); err != nil {
			return nil, err
		}
		lines[key] = line
	}
	return lines, nil
}

func readField(n ast.Node, field any) (err error) {
	switch field := field.(type) {
	case *[]step:
		if *field, err = readSteps(n); err != nil {
			return err
		}
		return checkOrder(*field)
	case *lockinfo.Thresholds:
		return readThresholds(n, field)
	case *acceptList:
		*field, err = readAccept(n)
		return err
	case *[]string:
		*field, err = readList(n)
		return err
	}
	v, err := readScalar(n)
	if err != nil {
		return err
	}
	valid, want := true, ""
	switch field := field.(type) {
	case *scalar:
		*field = v
	case *string:
		*field = strings.TrimSpace(v.text)
	case *condition:
		*field, err = readCondition(v)
	case *bool:
		*field = strings.EqualFold(v.text, "true")
		valid, want = *field || strings.EqualFold(v.text, "false"), "true or false"
	case *int:
		*field, _ = strconv.Atoi(v.text)
		valid, want = *field > 0, "a number above 0"
	case *time.Duration:
		*field, _ = text.ParseDuration(v.text) // 0 after an error
		valid, want = *field >= time.Millisecond && *field <= 24*time.Hour, "a time from 1ms to 24h with its unit, such as 2s"
	case *period:
		*field, valid = parsePeriod(v.text)
		want = "a time from 1ms to 24h such as 2s, or a share of the lease such as 1/3 or 90%"
	}
	if !valid {
		return errorAt(v.line, "%.40q is not valid here; write %s", v.text, want)
	}
	return err
}

func readThresholds(n ast.Node, into *lockinfo.Thresholds) error {
	times, isMapping := n.(*ast.MappingNode)
	if !isMapping {
		return errorAt(n.GetToken().Position.Line, "write thresholds as {pause: 10s, outage: 10s, wait: 60s}")
	}
	for _, entry := range times.Values {
		name := entry.Key.GetToken()
		if err := into.Set(name.Value, entry.Value.GetToken().Value); err != nil {
			return errorAt(name.Position.Line, "%v", err)
		}
	}
	return nil
}

// scalar is a YAML text and the line on which it begins.
type scalar struct {
	text    string
	line    int
	comment string // what YAML cut from the end of the line
}

// readScalar refuses the forms in which YAML joins lines, because they would merge two commands.
func readScalar(n ast.Node) (scalar, error) {
	t := n.GetToken()
	switch n := n.(type) {
	case *ast.LiteralNode:
		if strings.HasPrefix(t.Value, "|") {
			return scalar{text: n.Value.Value, line: t.Position.Line + 1}, nil
		}
	case *ast.StringNode, *ast.IntegerNode, *ast.FloatNode, *ast.BoolNode:
		if !strings.Contains(strings.TrimSpace(t.Origin), "\n") {
			v := scalar{text: t.Value, line: t.Position.Line}
			if next := t.Next; next != nil && next.Type == token.CommentType && next.Position.Line == v.line {
				v.comment = "#" + next.Value
			}
			return v, nil
		}
	}
	return scalar{}, errorAt(t.Position.Line, "write one line of plain text here, or put | after the key and indent several lines below it")
}

// period is a fixed time or a share of the lease. The zero value means that none was given.
type period struct {
	fixed  time.Duration
	share  float64
	spread time.Duration // up to this much is added to fixed, drawn anew for each use
}

func parsePeriod(s string) (p period, valid bool) {
	if first, second, isRange := strings.Cut(s, ".."); isRange {
		low, _ := text.ParseDuration(first) // 0 after an error
		high, _ := text.ParseDuration(second)
		return period{fixed: low, spread: high - low}, time.Millisecond <= low && low <= high && high <= 24*time.Hour
	}
	if d, err := text.ParseDuration(s); err == nil {
		return period{fixed: d}, d >= time.Millisecond && d <= 24*time.Hour
	}
	above, below, _ := strings.Cut(strings.Replace(strings.ReplaceAll(s, " ", ""), "%", "/100", 1), "/")
	a, _ := strconv.ParseFloat(above, 64)
	b, _ := strconv.ParseFloat(below, 64)
	return period{share: a / b}, a/b >= 0.001 && a/b <= 10
}

// length returns a period's length in the lock's run.
func (l *locker) length(p period) time.Duration {
	e := l.env
	if p.spread > 0 && e.Jitter != nil {
		p.fixed += time.Duration(e.Jitter() * float64(p.spread))
	}
	return time.Duration(float64(p.fixed)/max(e.Scale, 1)) + time.Duration(p.share*float64(e.Lease))
}
