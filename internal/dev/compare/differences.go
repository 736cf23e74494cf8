package main

import (
	"fmt"
	"io/fs"
	"maps"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// masks match what differs between two runs. The first group stays.
var masks = []*regexp.Regexp{
	regexp.MustCompile(`("(?:wall_seconds|date)": ?)[^,}\n]+`),
	regexp.MustCompile(`(?m)^( *--- \w+: \S+) \(\d+\.\d+s\)$`),
	regexp.MustCompile(`(?m)^\w+: (?:building the processes for|still running,) .*\n`),
	regexp.MustCompile(`(<time) datetime="[^"]*">[^<]*`),
	regexp.MustCompile(`( of virtual time in )[\d.]+ \pL+(?: \([^()]+ times real time\))?`),
	regexp.MustCompile(`(<test(?:suites?|case) [^>]*\btime=")[\d.]+`),
}

// internalPath matches an internal package or a line of its source, as in a stack trace. Both change when code only moves.
var internalPath = regexp.MustCompile(`(?:sim/)?internal/[\w/]+(?:\.\w+:\d+)?`)

// locksDir has the kit and the subject. A place in a lock is part of a diagnosis, so it has no mask.
const locksDir = "sim/internal/suites/"

var subtestLine = regexp.MustCompile(`--- (?:PASS|FAIL|SKIP): \S+`)

// differences compares two output folders of a case. It returns one entry for each file that differs.
func (c testCase) differences(beforeDir, afterDir fs.FS) (found []string, err error) {
	before, err := readOutput(beforeDir)
	if err != nil {
		return nil, err
	}
	after, err := readOutput(afterDir)
	if err != nil {
		return nil, err
	}
	// Older versions do not count by reason.
	byReason := strings.Contains(before[costFile], "=") && strings.Contains(after[costFile], "=")
	for _, files := range []map[string]string{before, after} {
		if files[costFile], err = totalCost(files[costFile], byReason); err != nil {
			return nil, err
		}
		if c.costVaries {
			delete(files, costFile)
		}
	}
	all := maps.Clone(before)
	maps.Copy(all, after)
	names := slices.Sorted(maps.Keys(all))
	slices.SortStableFunc(names, func(a, b string) int { return strings.Count(a, "/") - strings.Count(b, "/") })
	for _, name := range names {
		was, existed := before[name]
		is, exists := after[name]
		switch {
		case !existed:
			found = append(found, name+" is new")
		case !exists:
			found = append(found, name+" is gone")
		case was != is && masked(was) != masked(is): // masking is slow, and most files are equal without it
			found = append(found, name+firstDifference(masked(was), masked(is)))
		}
	}
	return found, nil
}

// readOutput returns the text that must be equal, by file. A PNG file need only exist, because it follows from the rest.
// So does a shard, which names its program and is judged by what merge makes of it.
func readOutput(dir fs.FS) (map[string]string, error) {
	files := map[string]string{}
	err := fs.WalkDir(dir, ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		var data []byte
		if path.Ext(name) != ".png" && !strings.HasPrefix(path.Base(name), "shard-") {
			data, err = fs.ReadFile(dir, name)
		}
		files[name] = string(data)
		return err
	})
	// They stand apart, so that a reworded line of the output hides no change in them.
	files["subtests"] = strings.Join(subtestLine.FindAllString(files[outputFile], -1), "\n")
	return files, err
}

func masked(text string) string {
	for _, mask := range masks {
		text = mask.ReplaceAllString(text, "$1")
	}
	return internalPath.ReplaceAllStringFunc(text, func(found string) string {
		if strings.HasPrefix(found, locksDir) {
			return found
		}
		return "internal/…"
	})
}

// totalCost adds up the lines "RUNS COMMANDS STARTS REASON=RUNS...", of which each pool writes one.
func totalCost(lines string, byReason bool) (string, error) {
	units, total := []string{"runs", "commands", "starts"}, map[string]int{}
	for line := range strings.Lines(lines) {
		for i, field := range strings.Fields(line) {
			name, number, _ := strings.Cut(field, "=")
			if i < len(units) {
				name, number = units[i], field
			} else if !byReason {
				break
			}
			n, err := strconv.Atoi(number)
			if err != nil {
				return "", fmt.Errorf("the cost %q: %w", line, err)
			}
			total[name] += n
		}
	}
	return strings.TrimPrefix(fmt.Sprint(total), "map"), nil
}

// firstDifference shows the place at which two different texts part.
func firstDifference(before, after string) string {
	const around = 100
	at := 0
	for at < min(len(before), len(after)) && before[at] == after[at] {
		at++
	}
	from := max(strings.LastIndex(before[:at], "\n")+1, at-around)
	excerpt := func(text string) string {
		line, _, _ := strings.Cut(text[from:min(at+around, len(text))], "\n")
		return line
	}
	return fmt.Sprintf(":%d\n    - %s\n    + %s", strings.Count(before[:at], "\n")+1, excerpt(before), excerpt(after))
}
