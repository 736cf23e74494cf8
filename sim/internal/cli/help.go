package cli

import (
	"cmp"
	"flag"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/lockchaos/simrun/internal/base/text"
)

// printHelp shows the help for one verb, or the general help.
func printHelp(e *env) (int, error) {
	e.warnExtraArguments("help", 1)
	help := generalHelp(program())
	if len(e.args) > 0 {
		v, _, err := chooseVerb(e.args)
		if err != nil {
			return 0, err
		}
		help = v.help(program())
	}
	_, err := io.WriteString(e.out, help)
	return ExitPass, err
}

// generalHelp shows the first steps and the verbs, on one screen.
func generalHelp(program string) string {
	help := "simrun tests a Redis lock under faults, and shows when it fails and why.\n" +
		"usage: " + program + " SCENARIO|LOCK [flags], or " + program + " COMMAND [flags]. To start:\n" +
		twoColumns([][2]string{
			{program + " expiry", "compare the built-in locks in one scenario"},
			{program + " new redis-py", "write lock.yaml, a lock spec to edit"},
			{program + " test lock.yaml", "test that lock"},
		}, 0) + "\n"
	group := ""
	for _, v := range verbs() {
		if v.group != group {
			group, help = v.group, help+v.group+":\n"
		}
		help += twoColumns([][2]string{{v.name, v.summary}}, len(verbWorkerCheck))
	}
	return help + "\nThe manual is in simrun's source tree: start with README.md, then see docs/.\n"
}

// repeatedFlags is true of every verb that has flags.
const repeatedFlags = "If you repeat a flag that takes a list, the lists are joined. Otherwise the last value counts."

func (v verb) help(program string) string {
	help := text.Capital(v.summary) + ".\n"
	if v.about != "" {
		help += "\n" + text.Wrap(v.about, columns, 0) + "\n"
	}
	help += "\nusage:\n  " + v.line(program, v.usage) + "\n"
	if v.example != "" {
		help += "\nexample:\n  " + v.line(program, v.example) + "\n"
	}
	rows, live := v.flagRows()
	help += section("flags", rows) + section("flags for -mode live and -mode both", live)
	if len(rows) > 1 {
		help += "\n" + text.Wrap(repeatedFlags, columns, 0) + "\n"
	}
	return help + section("exit codes", append(v.exits.rows(), errorExits...))
}

// line returns the command line of the verb with these arguments.
func (v verb) line(program, arguments string) string {
	return strings.TrimSpace(program + " " + v.name + " " + arguments)
}

// flagRows describes the verb's flags. Those that need live mode are apart if the verb has other modes.
func (v verb) flagRows() (rows, live [][2]string) {
	for _, d := range new(flags).defs() {
		d.usage = cmp.Or(v.flags[d.name], d.usage)
		switch {
		case !slices.Contains(d.verbs, v.name):
		case d.live && v.name == verbRun:
			live = append(live, d.row())
		default:
			rows = append(rows, d.row())
		}
	}
	return rows, live
}

func (d flagDef) row() [2]string {
	if d.alias != "" {
		d.usage += "; also -" + d.alias
	}
	if d.toggle {
		return [2]string{"-" + d.name, d.usage}
	}
	value, usage := flag.UnquoteUsage(&flag.Flag{Usage: d.usage})
	return [2]string{"-" + d.name + " " + value, usage}
}

func (c exitCodes) rows() [][2]string {
	return slices.DeleteFunc([][2]string{
		{strconv.Itoa(ExitPass), cmp.Or(c.pass, "success")},
		{strconv.Itoa(ExitFail), c.fail},
		{strconv.Itoa(ExitUnknown), c.unknown},
	}, func(row [2]string) bool { return row[1] == "" })
}

// errorExits are the exit codes that all verbs share.
var errorExits = [][2]string{
	{strconv.Itoa(ExitUsage), "bad arguments or a bad file; nothing ran"},
	{strconv.Itoa(ExitInternal), "simrun could not write its output, or has a bug"},
}

// section puts a title above [twoColumns]. It is empty without rows.
func section(title string, rows [][2]string) string {
	if len(rows) == 0 {
		return ""
	}
	return "\n" + title + ":\n" + twoColumns(rows, 0)
}

// twoColumns formats terms and their descriptions. The first column has at least the given width.
func twoColumns(rows [][2]string, width int) (out string) {
	for _, r := range rows {
		width = max(width, text.Width(r[0]))
	}
	for _, r := range rows {
		out += text.Wrap(fmt.Sprintf("  %-*s  %s", width, r[0], r[1]), columns, min(width+4, columns/2)) + "\n"
	}
	return out
}
