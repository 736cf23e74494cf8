package history

import (
	"cmp"
	"path/filepath"
	"strings"
)

// Language is the programming language of an adapter or a worker. It is empty for Go locks and lock specs.
type Language string

// The languages.
const (
	Python Language = "Python"
	Node   Language = "Node"
	Java   Language = "Java"
	Other  Language = "other" // of a worker whose command does not show it
)

// LanguageOf returns the language of a lock. Such a lock has the path of its adapter as its name.
func LanguageOf(lock string) Language {
	switch strings.ToLower(filepath.Ext(lock)) {
	case ".py":
		return Python
	case ".js", ".mjs", ".cjs", ".ts", ".mts", ".cts":
		return Node
	case ".java":
		return Java
	}
	return ""
}

// programs has the language of each program that runs one, by its name without a version.
var programs = map[string]Language{"python": Python, "node": Node, "java": Java}

// LanguageOfWorker returns the language of the first known program or source file in a worker's command.
// A wrapper such as env may come before it.
func LanguageOfWorker(command string) Language {
	for word := range strings.FieldsSeq(command) {
		program := strings.TrimRight(filepath.Base(word), "0123456789.")
		if l := cmp.Or(programs[program], LanguageOf(word)); l != "" {
			return l
		}
	}
	return Other
}
