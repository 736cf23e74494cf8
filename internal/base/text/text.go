// Package text formats numbers, durations and lines for people, and decodes the files they save.
package text

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Number formats a whole number, from 10 000 on in groups of three: "12 345".
func Number(n int) string {
	s := strconv.Itoa(n)
	sign := ""
	if n < 0 {
		sign, s = "−", s[1:]
	}
	if len(s) > 4 {
		for i := len(s) - 3; i > 0; i -= 3 {
			s = s[:i] + "\u00a0" + s[i:]
		}
	}
	return sign + s
}

// Count formats a number with a regular noun: "1 run", "2 strategies".
func Count(n int, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	if stem, y := strings.CutSuffix(noun, "y"); y && strings.TrimRight(stem, "aeou") == stem {
		noun = stem + "ie"
	}
	return Number(n) + " " + noun + "s"
}

// List joins words for a sentence: "a, b and c".
func List(words []string) string {
	if len(words) < 2 {
		return strings.Join(words, "")
	}
	last := len(words) - 1
	return strings.Join(words[:last], ", ") + " and " + words[last]
}

// Capital turns the first letter of s into upper case.
func Capital(s string) string {
	_, size := utf8.DecodeRuneInString(s)
	return strings.ToUpper(s[:size]) + s[size:]
}

// OneLine makes untrusted text safe for a terminal: control characters and line breaks become spaces.
// It drops the characters that change the direction of writing, which can make a line read as another.
func OneLine(s string) string {
	return strings.TrimSpace(strings.Map(func(c rune) rune {
		switch {
		case unicode.Is(unicode.Bidi_Control, c):
			return -1
		case unicode.IsControl(c) || c == '\u2028' || c == '\u2029':
			return ' '
		}
		return c
	}, s))
}

// Lines is like [OneLine], but keeps line feeds and tabs.
func Lines(s string) string {
	return strings.TrimRight(strings.Map(func(c rune) rune {
		if c != '\n' && c != '\t' && OneLine(string(c)) == "" {
			return ' '
		}
		return c
	}, s), " \n")
}

var colours = regexp.MustCompile(`\x1b\[[0-9;]*m`)

// Width returns the number of terminal columns that s takes up.
func Width(s string) int { return utf8.RuneCountInString(colours.ReplaceAllString(s, "")) }

// Wrap breaks a line at spaces so that it fits the width; 0 means no limit. It indents
// the following lines. It never splits a word.
func Wrap(line string, width, indent int) string {
	if width <= 0 || Width(line) <= width {
		return line
	}
	words := strings.Split(line, " ")
	out, used := words[0], Width(words[0])
	for _, w := range words[1:] {
		switch {
		case used+1+Width(w) <= width, used < indent:
			out, used = out+" "+w, used+1+Width(w)
		case w != "":
			out, used = strings.TrimRight(out, " ")+"\n"+strings.Repeat(" ", indent)+w, indent+Width(w)
		}
	}
	return out
}

// Some joins the first hundred names with commas, and counts the rest.
func Some(names []string) string {
	const most = 100
	if len(names) <= most {
		return strings.Join(names, ", ")
	}
	return fmt.Sprintf("%s and %d more", strings.Join(names[:most], ", "), len(names)-most)
}
