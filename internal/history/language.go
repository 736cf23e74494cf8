package history

import (
	"path/filepath"
	"strings"
)

// Language is the programming language of a lock that runs in an interpreter. It is empty for Go locks,
// lock specs and workers.
type Language string

// The languages.
const (
	Python Language = "Python"
	Node   Language = "Node"
	Java   Language = "Java"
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
