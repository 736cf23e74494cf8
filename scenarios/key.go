package scenarios

import (
	"fmt"
	"reflect"
	"slices"
	"time"

	"github.com/lockchaos/simrun/chaos"
)

// key is one row of a table of YAML keys. The reader, the writer, the defaults, schema.json and
// the tables of docs/scenarios.md all follow from these rows.
type key struct {
	name string
	fallback
	value
	doc string
}

// fallback says what applies if a file leaves a key out.
type fallback struct {
	yaml     string // the default value
	words    string // describes a default that is not a fixed value
	required bool
	always   bool // [Format] writes the key even if it has its default
}

var mandatory = fallback{words: "required", required: true, always: true}

func byDefault(yaml string) fallback { return fallback{yaml: yaml} }

func stated(yaml string) fallback { return fallback{yaml: yaml, always: true} }

func otherwise(words string) fallback { return fallback{words: words} }

// value connects a key to a Go variable.
type value struct {
	read  func(*reader, entry)
	write func() any // returns a value of a [Draft]

	kind      valueKind
	low, high int64    // the bounds of an integer
	takesTime bool     // a file may write a time for the integer
	oneOf     []string // the valid words
	effect    string   // for [Client.String]
	label     string   // the [Meaning] of a number whose key has too long a description
}

func (v value) labelled(label string) value {
	v.label = label
	return v
}

// of gives a custom value the kind of what it reads.
func (v value) of(kind valueKind) value {
	v.kind = kind
	return v
}

type valueKind uint8

const (
	customValue valueKind = iota
	sentenceValue
	wordValue
	integerValue // this kind and the following ones are numeric
	decimalValue
	durationValue
	rangeValue
)

func custom[T any](read func(*reader, entry), write func() T) value {
	return value{read: read, write: func() any { return write() }}
}

func integer[T int | int64](n *T, low, high int64) value {
	return value{
		kind: integerValue, low: low, high: high,
		read:  func(r *reader, e entry) { *n = T(r.integer(e, low, high)) },
		write: func() any { return fmt.Sprint(*n) },
	}
}

func duration(d *time.Duration, low time.Duration) value {
	return value{
		kind:  durationValue,
		read:  func(r *reader, e entry) { *d = r.duration(e, low) },
		write: func() any { return writeDuration(*d) },
	}
}

func durations(d *chaos.Range, low time.Duration) value {
	return value{
		kind:  rangeValue,
		read:  func(r *reader, e entry) { *d = r.durations(e, low) },
		write: func() any { return writeRange(*d) },
	}
}

func sentence(s *string, write func(string) string) value {
	return value{
		kind:  sentenceValue,
		read:  func(r *reader, e entry) { *s = r.sentence(e) },
		write: func() any { return write(*s) },
	}
}

// word is a value from a fixed list. The parameter what names it in errors.
func word(s *string, what string, valid []string) value {
	return value{
		kind: wordValue, oneOf: valid,
		read:  func(r *reader, e entry) { *s = r.word(what, e.value, valid) },
		write: func() any { return *s },
	}
}

// toggle is a choice between two words.
func toggle(b *bool, off, on string) value {
	return value{
		kind: wordValue, oneOf: []string{off, on},
		read:  func(r *reader, e entry) { *b = r.word(e.key.text, e.value, []string{off, on}) == on },
		write: func() any { return either(*b, on, off) },
	}
}

// checked adds a check that runs after the value is read.
func (v value) checked(check func(*reader, entry)) value {
	read := v.read
	v.read = func(r *reader, e entry) {
		read(r, e)
		check(r, e)
	}
	return v
}

// does says what a client does if the value is not the default.
func (v value) does(format string, args ...any) value {
	v.effect = fmt.Sprintf(format, args...)
	return v
}

// lookup returns the row for an entry, and rejects an unknown key. The parameter what names the key
// in errors.
func (r *reader) lookup(what string, e entry, keys []key) key {
	var names []string
	for _, k := range keys {
		names = append(names, k.name)
	}
	return keys[slices.Index(names, r.word(what, e.key, names))]
}

func setDefaults(keys []key) {
	for _, k := range keys {
		if k.yaml != "" {
			k.read(&reader{}, entry{&node{text: k.name}, &node{kind: scalarNode, text: k.yaml}})
		}
	}
}

// differing returns the keys whose values differ from those in usual, a table with the same rows.
func differing(keys, usual []key) (d Draft) {
	for i, k := range keys {
		if v := k.write(); !reflect.DeepEqual(v, usual[i].write()) {
			d = d.With(k.name, v)
		}
	}
	return d
}
