package site

import (
	"bytes"
	"encoding/binary"
)

// Opcodes of WebAssembly.
const (
	opNop, opBlock, opLoop, opIf, opEnd = 0x01, 0x02, 0x03, 0x04, 0x0b
	opBr, opBrTable, opSet, opConst     = 0x0c, 0x0e, 0x21, 0x41
)

// code is the unread part of a module.
type code struct{ *bytes.Buffer }

func (c code) number() int {
	n, _ := binary.ReadUvarint(c) // only a negative constant overflows, at its last byte
	return int(n)
}

// shortenJumps rewrites a module from Go's compiler in place, which saves a third of its time. Go
// begins each function with a loop around a br_table, and jumps by setting local 0 and repeating
// that loop. A forward jump can branch straight to its block.
func shortenJumps(wasm []byte) {
	const header, codeSection = 8, 10
	c := code{bytes.NewBuffer(wasm[header:])}
	for c.Len() > 0 && c.number() != codeSection {
		c.Next(c.number())
	}
	c.number() // the section's size
	for range c.number() {
		code{bytes.NewBuffer(c.Next(c.number()))}.shorten()
	}
}

// shorten rewrites one function, up to the first unknown instruction.
func (c code) shorten() {
	for range 2 * c.number() { // the locals
		c.number()
	}
	var targets []int         // the depths of the table's blocks
	var depth, loop, open int // the current depth, the loop's, and the deepest unfinished target's
	for c.Len() > 0 {
		from := c.Bytes()
		switch op := c.Next(1)[0]; {
		case op == opBlock, op == opLoop, op == opIf:
			c.Next(1)
			if depth++; op == opLoop && targets == nil {
				loop = depth
			}
		case op == opEnd:
			depth, open = depth-1, min(open, depth-1)
		case targets == nil && op == opBrTable:
			for range c.number() + 1 {
				targets, open = append(targets, depth-c.number()), depth
			}
		case op == opConst:
			if to := c.number(); to < len(targets) && bytes.HasPrefix(c.Bytes(), []byte{opSet, 0, opBr}) {
				if c.Next(3); c.number() == depth-loop && targets[to] <= open {
					copy(from, bytes.Repeat([]byte{opNop}, len(from)-c.Len()))
					copy(from, binary.AppendUvarint([]byte{opBr}, uint64(depth-targets[to])))
				}
			}
		case !c.skipOperands(op):
			return
		}
	}
}

// skipOperands reports whether it knows the instruction.
func (c code) skipOperands(op byte) bool {
	switch {
	case op == 0x11, op >= 0x28 && op <= 0x3e: // call_indirect, loads and stores
		_, _ = c.number(), c.number()
	case op == opBr, op == 0x0d, op == 0x10, op >= 0x20 && op <= 0x42: // also br_if, call, variables, i64.const
		c.number()
	case op == 0x43, op == 0x44: // f32.const, f64.const
		c.Next(4 << (op - 0x43))
	case op == 0xfc: // conversions, memory.copy and memory.fill; their zero operands pass as unreachable
		n := c.number()
		return n < 8 || n == 10 || n == 11
	default: // unreachable, nop, else, return, drop, select and arithmetic have no operands
		return op <= 0x05 || op == 0x0f || op == 0x1a || op == 0x1b || op >= 0x45 && op <= 0xc4
	}
	return true
}
