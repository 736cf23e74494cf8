package golang

import (
	"bytes"
	"encoding/binary"
	"errors"
	"slices"
)

// This file reads and writes as much of WebAssembly's binary format as patch needs.

const header = "\x00asm\x01\x00\x00\x00"

// The IDs of sections.
const customSection, importSection, globalSection, exportSection, codeSection, dataSection = 0, 2, 6, 7, 10, 11

// module is a program as Go's linker writes it.
type module struct {
	sections  []section
	imports   []string   // the first functions
	functions []function // the others
}

type section struct {
	id      byte
	content []byte
}

type function struct {
	name         string
	locals, code []byte
}

// reader takes values from the front of its bytes. After their end, it returns zeros.
type reader []byte

func (r *reader) number() int {
	value, size := binary.Uvarint(*r)
	r.take(max(size, 1))
	return int(value & (1<<31 - 1))
}

func (r *reader) take(n int) reader {
	taken := (*r)[:min(n, len(*r))]
	*r = (*r)[len(taken):]
	return taken
}

func (r *reader) block() reader { return r.take(r.number()) }

func number(n int) []byte { return binary.AppendUvarint(nil, uint64(n)) }

// signed is like number, for a place that also takes negative ones.
func signed(n int) []byte {
	encoded := number(n)
	if last := &encoded[len(encoded)-1]; *last&0x40 != 0 {
		*last |= 0x80
		encoded = append(encoded, 0)
	}
	return encoded
}

func parseModule(file []byte) (*module, error) {
	rest, isModule := bytes.CutPrefix(file, []byte(header))
	m := new(module)
	for r := reader(rest); isModule && len(r) > 0; {
		id, content := byte(r.number()), r.block()
		m.sections = append(m.sections, section{id, content})
		switch {
		case id == importSection:
			for content.number(); len(content) > 0; content.number() { // the count, and then each type
				m.imports = append(m.imports, string(content.block())+"."+string(content.block()))
				content.take(1)
			}
		case id == codeSection:
			for content.number(); len(content) > 0; {
				m.functions = append(m.functions, parseFunction(content.block()))
			}
		case id == customSection && string(content.block()) == "name":
			content.take(1)
			m.readNames(content.block())
		}
	}
	if len(m.functions) == 0 || m.section(globalSection) == nil || m.section(exportSection) == nil || m.section(dataSection) == nil {
		return nil, errors.New("the compiled test is no WebAssembly program")
	}
	return m, nil
}

func parseFunction(body reader) function {
	code := body
	for groups := code.number(); groups > 0 && len(code) > 0; groups-- {
		code.number()
		code.take(1)
	}
	return function{locals: body[:len(body)-len(code)], code: code}
}

func (m *module) readNames(names reader) {
	for names.number(); len(names) > 0; {
		i, name := names.number()-len(m.imports), names.block()
		if i >= 0 && i < len(m.functions) {
			m.functions[i].name = string(name)
		}
	}
}

func (m *module) section(id byte) *section {
	if i := slices.IndexFunc(m.sections, func(s section) bool { return s.id == id }); i >= 0 {
		return &m.sections[i]
	}
	return nil
}

// add appends an entry to the section, and returns its index.
func (s *section) add(entry string) int {
	entries := reader(s.content)
	count := entries.number()
	s.content = slices.Concat(number(count+1), entries, []byte(entry))
	return count
}

func (m *module) encode() []byte {
	code := number(len(m.functions))
	for _, f := range m.functions {
		code = append(code, slices.Concat(number(len(f.locals)+len(f.code)), f.locals, f.code)...)
	}
	m.section(codeSection).content = code
	file := []byte(header)
	for _, s := range m.sections {
		file = append(file, slices.Concat([]byte{s.id}, number(len(s.content)), s.content)...)
	}
	return file
}
