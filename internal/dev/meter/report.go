//go:build linux

package main

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/url"
	"os"
	"slices"
	"strconv"
	"strings"
	"text/tabwriter"

	"github.com/lockchaos/simrun/internal/base/tally"
)

// row is the cost of a package's tests, of the builds, or of several such rows.
type row struct {
	name               string
	testing, compiling float64 // CPU seconds; a test's builds count as compiling
	counts
}

func (r *row) add(more row) {
	r.testing += more.testing
	r.compiling += more.compiling
	r.nestedBuilds += more.nestedBuilds
	r.interpreters += more.interpreters
	r.wholeTests += more.wholeTests
}

// readRow adds up the notes of one file, and adds the flavours that they name to a set.
func readRow(notes string, flavours map[string]bool) (r row) {
	for line := range strings.Lines(notes) {
		step, value, _ := strings.Cut(strings.TrimSpace(line), " ")
		seconds, _ := strconv.ParseFloat(value, 64) // other steps have no number
		switch step {
		case tested:
			r.testing += seconds
		case compiled:
			r.testing, r.compiling = r.testing-seconds, r.compiling+seconds
		case linked:
			if r.nestedBuilds++; value != "" {
				flavours[value] = true
			}
		case tally.Interpreter:
			r.interpreters++
		case tally.WholeTest:
			r.wholeTests++
		}
	}
	return r
}

// report prints the costs in a folder of notes, and returns an error if a count is above its bound. builds names the
// file of the builds that no test has started.
func report(w io.Writer, folder fs.FS, builds string, most counts) error {
	files, err := fs.ReadDir(folder, ".")
	root, noRoot := os.Getwd()
	if err = errors.Join(err, noRoot); err != nil {
		return err
	}
	var packages []row
	compiling, flavours := row{name: "compiling and linking"}, map[string]bool{}
	for _, file := range files {
		notes, err := fs.ReadFile(folder, file.Name())
		path, noPath := url.PathUnescape(file.Name())
		if err = errors.Join(err, noPath); err != nil {
			return err
		}
		r := readRow(string(notes), flavours)
		if r.name = strings.TrimPrefix(path, root+"/"); path == builds {
			compiling.compiling = r.compiling
		} else {
			packages = append(packages, r)
		}
	}
	rows := append([]row{compiling}, costliest(packages)...)
	all := row{name: "all"}
	for _, r := range rows {
		all.add(r)
	}
	all.flavours = len(flavours)
	return errors.Join(printRows(w, append(rows, all)), checkBounds(w, all.counts, most))
}

// costliest returns the ten costliest packages, and one row for the rest.
func costliest(packages []row) []row {
	const shown = 10
	slices.SortFunc(packages, func(a, b row) int { return cmp.Compare(b.testing+b.compiling, a.testing+a.compiling) })
	if len(packages) <= shown {
		return packages
	}
	rest := row{name: fmt.Sprint(len(packages)-shown, " other packages")}
	for _, r := range packages[shown:] {
		rest.add(r)
	}
	return append(packages[:shown], rest)
}

func printRows(w io.Writer, rows []row) error {
	table := tabwriter.NewWriter(w, 0, 0, 2, ' ', tabwriter.AlignRight)
	fmt.Fprintln(table, "CPU s: testing\tcompiling\tnested builds\tinterpreters\twhole tests\t")
	for _, r := range rows {
		fmt.Fprintf(table, "%.0f\t%.0f\t%d\t%d\t%d\t  %s\n", r.testing, r.compiling, r.nestedBuilds, r.interpreters, r.wholeTests, r.name)
	}
	return table.Flush()
}

func checkBounds(w io.Writer, got, most counts) (err error) {
	for _, c := range []struct {
		name      string
		got, most int
	}{
		{"nested builds", got.nestedBuilds, most.nestedBuilds},
		{"flavours of builds", got.flavours, most.flavours},
		{"starts of interpreters", got.interpreters, most.interpreters},
		{"whole passing tests", got.wholeTests, most.wholeTests},
	} {
		fmt.Fprintf(w, "%s: %d of at most %d\n", c.name, c.got, c.most)
		if c.got > c.most {
			err = errors.Join(err, fmt.Errorf("too many %s; delete a test that has them, or give it testneeds.OnlyAtNight", c.name))
		}
	}
	return err
}
