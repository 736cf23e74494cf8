//go:build ci

package redisconformance

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/lockchaos/simrun/internal/base/dialect"
)

// The tables of package dialect are those of the servers.
func TestCommandTables(t *testing.T) {
	for _, d := range dialect.All {
		admin := startRedis(t, d).admin
		commands, err := admin.Do(t.Context(), "COMMAND").Slice()
		if err != nil {
			t.Fatal(err)
		}
		docs, err := admin.Do(t.Context(), "COMMAND", "DOCS").Result()
		if err != nil {
			t.Fatal(err)
		}
		rows := tableRows(commands, docs)
		slices.Sort(rows)
		head := fmt.Sprintf("# COMMAND and COMMAND DOCS of %s. Written by TestCommandTables -update.\n", d)
		generated(t, "../../../../internal/base/dialect/commands/"+d.Name+".txt", head+strings.Join(rows, "\n")+"\n")
	}
}

func tableRows(commands []any, docs any) (rows []string) {
	for _, c := range commands {
		info := c.([]any)
		name, arity, flags, keys, subcommands := info[0], info[1], info[2].([]any), info[8].([]any), info[9].([]any)
		if slices.Contains(flags, "module") {
			continue
		}
		if len(keys) > 0 {
			flags = append(flags, "keyed")
		}
		doc := docs.(map[any]any)[name].(map[any]any)
		rows = append(rows, strings.TrimSpace(fmt.Sprintln(slices.Concat([]any{name, arity}, flags, options(doc))...)))
		rows = append(rows, tableRows(subcommands, doc["subcommands"])...)
	}
	return rows
}

func options(doc map[any]any) (words []any) {
	if word, is := doc["token"].(string); is {
		words = append(words, strings.ToUpper(word))
	}
	arguments, _ := doc["arguments"].([]any)
	for _, a := range arguments {
		words = append(words, options(a.(map[any]any))...)
	}
	return words
}

// generated compares a file with its text, or writes it under -update.
func generated(t *testing.T, path, text string) {
	t.Helper()
	if *update {
		if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if diff := cmp.Diff(read(t, path), text); diff != "" {
		t.Errorf("%s is out of date (-update rewrites it):\n%s", path, diff)
	}
}

func read(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}
