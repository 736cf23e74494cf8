package stack

import (
	"io"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/lockchaos/simrun/internal/base/limits"
	"github.com/lockchaos/simrun/internal/base/text"
)

// SplitLine splits the line of a [Place]. The line is 0 if source is no such line.
func SplitLine(source string) (file string, line int) {
	i := strings.LastIndexByte(source, ':')
	line, err := strconv.Atoi(source[i+1:])
	if i < 0 || err != nil || line < 1 {
		return source, 0
	}
	return source[:i], line
}

// Excerpt returns the lines around the line of a [Place], and the number of the first. It returns
// none if the file is not on this machine. It goes on to those of the further places that are in the same file.
func Excerpt(source string, further ...string) (first int, lines []string) {
	const around, largest = 3, 4 << 20
	file, line := SplitLine(source)
	if line == 0 || !slices.Contains(append([]string{".go", ".yaml", ".yml"}, foreignTypes...), strings.ToLower(filepath.Ext(file))) {
		return 0, nil
	}
	f, err := text.Open(file)
	if err != nil && versioned.MatchString(file) {
		f, err = text.Open(filepath.Join(moduleCache(), file))
	}
	if err != nil {
		return 0, nil
	}
	defer f.Close()
	content, err := io.ReadAll(io.LimitReader(f, largest))
	all := slices.Collect(strings.Lines(string(text.Decode(content))))
	if err != nil || line > len(all) {
		return 0, nil
	}
	first, last := max(1, line-around), line+around
	for _, place := range further {
		if other, n := SplitLine(place); other == file && n > 0 {
			first, last = min(first, n), max(last, n)
		}
	}
	for _, l := range all[first-1 : min(len(all), last)] {
		lines = append(lines, limits.Cut(strings.TrimRight(l, "\r\n"), limits.Line))
	}
	return first, lines
}
