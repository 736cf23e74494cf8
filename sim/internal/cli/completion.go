package cli

import (
	"cmp"
	"embed"
	"fmt"
	"io"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/judge/cause"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/internal/redis/redisserver"
	"github.com/lockchaos/simrun/internal/sweep"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/strategy"
)

// completeCommand is the hidden command that the completion scripts call. Its arguments are the words
// of a command line up to the cursor. It prints a candidate on each line, and a folder ends in a slash.
// If there is no candidate, the scripts let the shell complete a file name.
const completeCommand = "__complete"

var shells = []string{"bash", "zsh", "fish"}

//go:embed completion
var completionScripts embed.FS

// printCompletion prints the script for a shell.
func printCompletion(e *env) (int, error) {
	if len(e.args) != 1 {
		return 0, usagef("completion needs the name of one shell: %s", strings.Join(shells, ", "))
	}
	if err := checkKnown("shell", shells, e.args[0]); err != nil {
		return 0, err
	}
	script, err := completionScripts.ReadFile("completion/" + e.args[0])
	if err != nil {
		return 0, fmt.Errorf("completion: %w", err)
	}
	name := strings.TrimSuffix(filepath.Base(os.Args[0]), ".exe") // a program with its own locks has its own name
	_, err = io.WriteString(e.out, strings.ReplaceAll(string(script), "PROGRAM", text.Quote(name)))
	return ExitPass, err
}

func printCandidates(w io.Writer, words []string) (int, error) {
	var lines strings.Builder
	for _, c := range candidates(words) {
		lines.WriteString(c + "\n")
	}
	_, err := io.WriteString(w, lines.String())
	return ExitPass, err
}

// values says what an argument can be. The zero value offers nothing.
type values struct {
	names func() []string
	file  func(name string) bool // if set, the files that it accepts, and all folders
	list  bool                   // several values may be separated by commas
}

func oneOf(names ...string) values { return values{names: func() []string { return names }} }

func hasExtension(extensions ...string) func(string) bool {
	return func(name string) bool { return slices.Contains(extensions, strings.ToLower(path.Ext(name))) }
}

var (
	isYAML         = hasExtension(".yaml", ".yml")
	onlyFolders    = values{file: hasExtension()}
	resultFiles    = values{file: hasExtension(".json")}
	scenarioOrCore = values{names: func() []string { return append(scenarios.Names(), core) }, file: isYAML}
	oneScenario    = values{names: scenarios.Names, file: isYAML}
	scenarioOrAll  = values{names: func() []string { return append(scenarios.Names(), "all", core) }, file: lockinfo.IsPath, list: true}
)

// valuesIn says what the flag's value can be for a verb.
func (d flagDef) valuesIn(v verb) (all values) {
	list := slices.Contains(d.listIn, v.name)
	switch d.name {
	case "scenario":
		all = v.values
	case "strategy":
		names := append(strategyNames(), presetNames()...)
		if list && v.name != verbRisk {
			names = append(names, strategy.Every)
		}
		all = oneOf(names...)
		all.file = lockinfo.IsPath
	case "out":
		all = onlyFolders
	case "baseline":
		all = resultFiles
	case "accept":
		all = oneOf(append(cause.Names(cause.Defect), lockinfo.Minor, lockinfo.Library)...)
	case "mode":
		all = oneOf(modeSim, modeLive, modeBoth)
	case "redis":
		all = oneOf(redisserver.Miniredis, redisserver.RedisServer)
	case "property":
		all = oneOf(mapped(check.Properties, func(p check.Property) string { return p.Name })...)
	case "workloads":
		all = oneOf(mapped(sweep.Workloads, func(w sweep.Workload) string { return w.Name })...)
	case "faults":
		if all = oneOf("none"); list {
			all = oneOf(mapped(chaos.Specs(), func(s *chaos.Spec) string { return s.Name })...)
		}
	}
	all.list = list
	return all
}

// candidates returns what the last word can become. It reads no file and runs no lock.
func candidates(words []string) []string {
	if len(words) == 0 {
		return nil
	}
	word := words[len(words)-1]
	first, pending := readUnfinished(words[:len(words)-1])
	all := verbs()
	v := all[max(0, slices.IndexFunc(all, func(v verb) bool { return v.name == first }))]
	switch name, value, hasValue := strings.Cut(word, "="); {
	case pending.name != "":
		return pending.valuesIn(v).complete("", word)
	case hasValue:
		return flagNamed(name).valuesIn(v).complete(name+"=", value)
	case strings.HasPrefix(word, "-"):
		dashes := word[:len(word)-len(strings.TrimLeft(word, "-"))]
		defs := slices.DeleteFunc(new(flags).defs(), func(d flagDef) bool { return !slices.Contains(d.verbs, v.name) })
		return oneOf(mapped(defs, func(d flagDef) string { return dashes + d.name })...).complete("", word)
	case first != "" || strings.Contains(word, ","):
		return v.values.complete("", word)
	case word == "": // the scenarios would bury the verbs
		return oneOf(verbNames()...).complete("", word)
	}
	return values{names: func() []string { return append(verbNames(), v.values.names()...) }, file: lockinfo.IsPath}.complete("", word)
}

// readUnfinished returns the first word that belongs to no flag, and the flag that still needs its value.
func readUnfinished(words []string) (first string, pending flagDef) {
	for _, word := range words {
		switch {
		case word == "=": // bash splits -flag=value into three words
		case pending.name != "":
			pending = flagDef{}
		case !strings.HasPrefix(word, "-"):
			first = cmp.Or(first, word)
		case !flagNamed(word).toggle:
			pending = flagNamed(word)
		}
	}
	return first, pending
}

// flagNamed returns the flag for a word such as -seed or --seed, or the zero value.
func flagNamed(word string) flagDef {
	for _, d := range new(flags).defs() {
		if slices.ContainsFunc(d.names(), func(name string) bool { return word == "-"+name || word == "--"+name }) {
			return d
		}
	}
	return flagDef{}
}

// plainWord matches what no shell needs quoted. The shell's own completion handles other file names.
var plainWord = regexp.MustCompile(`^[\pL\pN_./@+,=-]+$`)

// complete returns the values that begin with word, each after the prefix.
func (v values) complete(prefix, word string) (matches []string) {
	if i := strings.LastIndex(word, ","); v.list && i >= 0 {
		prefix, word = prefix+word[:i+1], word[i+1:]
	}
	all := v.paths(word)
	if v.names != nil {
		all = append(all, v.names()...)
	}
	for _, value := range all {
		if strings.HasPrefix(value, word) && plainWord.MatchString(prefix+value) {
			matches = append(matches, prefix+value)
		}
	}
	slices.Sort(matches)
	return slices.Compact(matches)
}

// paths lists the folders and the accepted files in the folder of word.
func (v values) paths(word string) (paths []string) {
	if v.file == nil {
		return nil
	}
	dir, typed := path.Split(word)
	entries, _ := os.ReadDir(cmp.Or(dir, ".")) // a folder that cannot be read has no candidates
	for _, entry := range entries {
		switch name := entry.Name(); {
		case !strings.HasPrefix(name, typed), typed == "" && name[0] == '.':
		case isDir(dir + name): // also through a link, such as results/latest
			paths = append(paths, dir+name+"/")
		case v.file(name):
			paths = append(paths, dir+name)
		}
	}
	return paths
}
