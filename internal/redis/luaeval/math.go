package luaeval

import (
	"fmt"
	"math"
	"math/bits"
	"strings"

	lua "github.com/yuin/gopher-lua"
)

// Random is the state of a server's math.random, which is POSIX's lrand48.
type Random uint64

// Unseeded is the state after each start of a server: tokens drawn by a script repeat.
const Unseeded Random = 0x1234abcd330e

func (r *Random) next() float64 {
	*r = (*r*0x5deece66d + 0xb) % (1 << 48)
	return float64(*r>>17%math.MaxInt32) / math.MaxInt32
}

// openMath adds Redis's random numbers and the library bit.
func (i *interpreter) openMath() {
	i.library("math", functions{
		"random": i.random,
		"randomseed": func(l *lua.LState) int {
			*i.env.Random = Random(uint32(truncate(checkNumber(l, 1))))<<16 | Unseeded&0xffff
			return 0
		},
	}).RawSetString("huge", lua.LNumber(math.Inf(1)))
	i.library("bit", functions{
		"tobit":   unary(func(a uint32) uint32 { return a }),
		"bnot":    unary(func(a uint32) uint32 { return ^a }),
		"bswap":   unary(bits.ReverseBytes32),
		"band":    folding(func(a, b uint32) uint32 { return a & b }),
		"bor":     folding(func(a, b uint32) uint32 { return a | b }),
		"bxor":    folding(func(a, b uint32) uint32 { return a ^ b }),
		"lshift":  folding(func(a, n uint32) uint32 { return a << (n % 32) }),
		"rshift":  folding(func(a, n uint32) uint32 { return a >> (n % 32) }),
		"arshift": folding(func(a, n uint32) uint32 { return uint32(int32(a) >> (n % 32)) }),
		"rol":     folding(func(a, n uint32) uint32 { return bits.RotateLeft32(a, int(n%32)) }),
		"ror":     folding(func(a, n uint32) uint32 { return bits.RotateLeft32(a, -int(n%32)) }),
		"tohex":   toHex,
	})
}

func (i *interpreter) random(l *lua.LState) int {
	r, top := i.env.Random.next(), l.GetTop()
	if top == 0 {
		return push(l, lua.LNumber(r))
	}
	low, high := int32(1), int32(truncate(checkNumber(l, top)))
	if top > 1 {
		low = int32(truncate(checkNumber(l, 1)))
	}
	if low > high {
		l.ArgError(top, "interval is empty")
	}
	return push(l, lua.LNumber(math.Floor(r*float64(high-low+1))+float64(low)))
}

func checkBits(l *lua.LState, at int) uint32 {
	return uint32(truncate(lua.LNumber(math.RoundToEven(float64(checkNumber(l, at))))))
}

func unary(f func(uint32) uint32) lua.LGFunction {
	return func(l *lua.LState) int { return push(l, lua.LNumber(int32(f(checkBits(l, 1))))) }
}

func folding(f func(a, b uint32) uint32) lua.LGFunction {
	return func(l *lua.LState) int {
		a := checkBits(l, 1)
		for at := 2; at <= l.GetTop(); at++ {
			a = f(a, checkBits(l, at))
		}
		return push(l, lua.LNumber(int32(a)))
	}
}

func toHex(l *lua.LState) int {
	text, digits := fmt.Sprintf("%08x", checkBits(l, 1)), min(max(l.OptInt(2, 8), -8), 8)
	if digits < 0 {
		text, digits = strings.ToUpper(text), -digits
	}
	return push(l, lua.LString(text[8-digits:]))
}

// truncate converts as C does on x86, whatever machine this runs on.
func truncate(n lua.LNumber) int64 {
	if math.Abs(float64(n)) < 1<<63 {
		return int64(n)
	}
	return math.MinInt64
}
