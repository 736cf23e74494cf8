package lockspec

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// values are what the placeholders stand for.
type values struct {
	key, token string
	lease      time.Duration
	now        time.Time
}

const (
	placeholders = "KEY, TOKEN, LEASE, SECONDS and NOW"
	numeric      = `LEASE|SECONDS|NOW`
)

var (
	placeholder = regexp.MustCompile(`\b(KEY|TOKEN|` + numeric + `)\b`)
	// expression matches a placeholder with its arithmetic, such as NOW+2*LEASE.
	expression = regexp.MustCompile(`\b(KEY|TOKEN|(\d+[-+*/])*(` + numeric + `)([-+*/](\d+|` + numeric + `))*)\b`)
)

// fill returns the words with their placeholders replaced.
func (v values) fill(words []string) []string {
	filled := make([]string, len(words))
	for i, word := range words {
		filled[i] = v.fillWord(word)
	}
	return filled
}

func (v values) fillWord(word string) string {
	switch {
	case word == "KEY" || word == "TOKEN" || word == "LEASE" || word == "NOW":
		return v.evaluate(word)
	case len(word) <= len("KEY"): // the search is slow, and most words do not need it
		return word
	}
	return expression.ReplaceAllStringFunc(word, v.evaluate)
}

func (v values) evaluate(expr string) string {
	switch expr {
	case "KEY":
		return v.key
	case "TOKEN":
		return v.token
	}
	return strconv.FormatInt(v.number(expr), 10)
}

// number computes with whole numbers.
func (v values) number(expr string) int64 {
	at := strings.LastIndexAny(expr, "+-")
	if at < 0 {
		at = strings.LastIndexAny(expr, "*/")
	}
	if at < 0 {
		return v.operand(expr)
	}
	a, b := v.number(expr[:at]), v.number(expr[at+1:])
	switch expr[at] {
	case '+':
		return a + b
	case '-':
		return a - b
	case '*':
		return a * b
	}
	return a / max(b, 1)
}

func (v values) operand(name string) int64 {
	switch name {
	case "NOW":
		return v.now.UnixMilli()
	case "LEASE":
		return int64((v.lease + time.Millisecond - 1) / time.Millisecond)
	case "SECONDS":
		return int64((v.lease + time.Second - 1) / time.Second)
	}
	n, _ := strconv.ParseInt(name, 10, 64)
	return n
}

// uses reports whether a step reads the named placeholder.
func uses(steps []step, name string) bool {
	return slices.ContainsFunc(steps, func(s step) bool { return slices.Contains(s.uses, name) })
}
