package cli

import (
	"path/filepath"
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/reports"
	"github.com/lockchaos/simrun/scenarios"
)

// This file says what to type instead, if an argument is of the wrong kind for its place.
// Each function whose name ends in Advice returns nil if it has none.

// commandLine returns a command that can be pasted.
func commandLine(args ...string) string {
	return program() + " " + strings.Join(mapped(args, text.Quote), " ")
}

// unknownCommand explains a first argument that is no command, scenario or lock.
func unknownCommand(word string) error {
	for _, v := range verbs() {
		if slices.Contains(v.synonyms, strings.ToLower(word)) {
			return usagef("unknown command %q; did you mean %q? For example: %s", word, v.name, v.line(program(), v.example))
		}
	}
	near := text.Nearest(word, slices.Concat(verbNames(), []string{"all", core}, scenarios.Names(), strategyNames(), presetNames()))
	switch {
	case isDir(word):
		return pathAdvice(word)
	case !text.SameName(word, near) && isExplained(word):
		return usagef("%q is no command, scenario or lock; to look it up, run %s", word, commandLine("explain", word))
	case near != "":
		return usagef("unknown command or scenario %q; did you mean %q?", word, near)
	}
	return usagef("unknown command or scenario %q; see %s help and %[2]s list", word, program())
}

// scenarioAdvice is for a word that could not be read as a scenario.
func scenarioAdvice(word string) error {
	switch {
	case isLock(word):
		return usagef("%s is a lock, not a scenario; to test it, run %s", word, commandLine(word))
	case slices.Contains(verbNames(), word):
		return usagef("%s is a command, so it must come first; see %s", word, commandLine("help", word))
	}
	return pathAdvice(word)
}

// lockAdvice is for a value of -strategy that is no registered lock or preset.
func lockAdvice(word string) error {
	switch {
	case isScenario(word):
		return usagef("%s is a scenario, not a lock; give it to -scenario", word)
	case isDir(word):
		return usagef("%s is a folder; name a lock spec (.yaml) or an adapter (.py, .mjs, .cjs, .ts, .java) in it. %s", word, goAdvice)
	}
	return languageAdvice(word, filepath.Ext(word))
}

// pathAdvice is for a path that holds no scenario.
func pathAdvice(path string) error {
	switch {
	case isFile(filepath.Join(path, reports.ResultsFile)):
		return usagef("%s is a result folder; open its %s, or write that again with %s", path, reports.ReportFile, commandLine("report", path))
	case isDir(path):
		return usagef("%s is a folder; name the files of scenarios or locks in it. %s", path, goAdvice)
	case filepath.Ext(path) == ".jsonl":
		return usagef("%s looks like a history; to check it, run %s", path, commandLine(verbCheck, path))
	}
	return languageAdvice(path, filepath.Ext(path))
}

const goAdvice = "A Go lock runs in go test: call simtest.Test, as docs/own-lock.md shows"

// languageAdvice says how to test a lock in a language whose files simrun cannot load.
// The language is a name or a file's extension.
func languageAdvice(word, language string) error {
	switch strings.ToLower(strings.TrimPrefix(language, ".")) {
	case "go", "golang":
		return usagef("%s: a Go lock runs in go test, through simtest.Test; %s writes such a test", word, commandLine(verbNew, goStarterName))
	case "typescript":
		return usagef("%s: a TypeScript lock needs an adapter; %s writes one", word, commandLine(verbNew, "lock.ts"))
	case "jar", "kt", "kotlin", "scala":
		return usagef("%s: a lock on the JVM needs an adapter in Java; %s writes one", word, commandLine(verbNew, "Lock.java"))
	case "lua":
		return usagef("%s: put the Lua scripts into a lock spec; %s writes one", word, commandLine(verbNew, "redis-py"))
	case "c", "cpp", "cs", "csharp", "ex", "elixir", "php", "rb", "ruby", "rs", "rust":
		return usagef("%s: a lock in this language needs a lock spec or a worker; see docs/lock-specs.md and docs/worker-protocol.md", word)
	}
	return nil
}
