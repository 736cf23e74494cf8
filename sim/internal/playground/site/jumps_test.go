package site

import (
	"bytes"
	"slices"
	"testing"
)

func TestOnlyForwardJumpsSkipTheTable(t *testing.T) {
	const void, get, f64, vector = 0x40, 0x20, 0x44, 0xfd
	start := []byte{0, opLoop, void, opBlock, void, opBlock, void, get, 0, opBrTable, 1, 0, 1, opEnd}
	for name, c := range map[string]struct{ body, want []byte }{
		"forward":       {[]byte{opConst, 1, opSet, 0, opBr, 1}, []byte{opBr, 0, opNop, opNop, opNop, opNop}},
		"within an if":  {[]byte{opIf, void, opConst, 1, opSet, 0, opBr, 2}, []byte{opIf, void, opBr, 1, opNop, opNop, opNop, opNop}},
		"backward":      {body: []byte{opIf, void, opConst, 0, opSet, 0, opBr, 2}},
		"another label": {body: []byte{opConst, 1, opSet, 0, opBr, 2}},
		"in a constant": {body: []byte{f64, opConst, 1, opSet, 0, opBr, 1, 0, 0}},
		"unknown code":  {body: []byte{vector, opConst, 1, opSet, 0, opBr, 1}},
	} {
		if c.want == nil {
			c.want = c.body
		}
		got := slices.Concat(start, c.body)
		code{bytes.NewBuffer(got)}.shorten()
		if want := slices.Concat(start, c.want); !bytes.Equal(got, want) {
			t.Errorf("%s: got % x, want % x", name, got, want)
		}
	}
}
