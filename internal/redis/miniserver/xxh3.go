package miniserver

import (
	"encoding/binary"
	"encoding/hex"
	"math/bits"
)

// This file computes the 64-bit XXH3 hash with seed 0, which DIGEST answers. A library
// would add two modules to the go.mod of everybody who tests a lock.

const (
	prime32a, prime32b, prime32c = 2654435761, 2246822519, 3266489917

	prime64a, prime64b, prime64c = 11400714785074694791, 14029467366897019727, 1609587929392839161
	prime64d, prime64e           = 9650029242287828579, 2870177450012600261
)

// secret is the algorithm's default secret.
var secret, _ = hex.DecodeString("b8fe6c3923a44bbe7c01812cf721ad1cded46de9839097db7240a4a4b7b3671fcb79e64eccc0e578825ad07dccff7221" +
	"b8084674f743248ee03590e6813a264c3c2852bb91c300cb88d0658b1b532ea371644897a20df94e3819ef46a9deacd8" +
	"a8fa763fe39c343ff9dcbbc7c70b4f1d8a51e04bcdb45931c89f7ec9d9787364eac5ac8334d3ebc3c581a0fffa1363eb" +
	"170ddd51b7f0da49d316552629d4689e2b16be587d47a1fc8ff8b8d17ad031ce45cb3a8f95160428afd7fbcabb4b407e")

func u32(b []byte) uint64 { return uint64(binary.LittleEndian.Uint32(b)) }
func u64(b []byte) uint64 { return binary.LittleEndian.Uint64(b) }

func fold(a, b uint64) uint64 {
	high, low := bits.Mul64(a, b)
	return high ^ low
}

func mix(b, key []byte) uint64 { return fold(u64(b)^u64(key), u64(b[8:])^u64(key[8:])) }

func avalanche(h uint64) uint64 {
	h = (h ^ h>>37) * 0x165667919e3779f9
	return h ^ h>>32
}

func xxh3(b []byte) uint64 {
	n := len(b)
	h := uint64(n) * prime64a
	switch {
	case n <= 16:
		return xxh3Short(b)
	case n <= 128:
		for i := 0; 2*i < n; i += 16 {
			h += mix(b[i:], secret[2*i:]) + mix(b[n-16-i:], secret[2*i+16:])
		}
	case n <= 240:
		for i := 0; i < 128; i += 16 {
			h += mix(b[i:], secret[i:])
		}
		h = avalanche(h) + mix(b[n-16:], secret[119:])
		for i := 128; i+16 <= n; i += 16 {
			h += mix(b[i:], secret[i-125:])
		}
	default:
		lanes := xxh3Lanes(b)
		for i := 0; i < len(lanes); i += 2 {
			h += fold(lanes[i]^u64(secret[11+8*i:]), lanes[i+1]^u64(secret[19+8*i:]))
		}
	}
	return avalanche(h)
}

func xxh3Short(b []byte) uint64 {
	n := uint64(len(b))
	key := func(at int) uint64 { return u64(secret[at:]) ^ u64(secret[at+8:]) }
	h := key(56)
	switch {
	case n > 8:
		low, high := u64(b)^key(24), u64(b[n-8:])^key(40)
		return avalanche(n + bits.ReverseBytes64(low) + high + fold(low, high))
	case n > 3:
		const prime = 0x9fb21c651e98df25
		h = (u32(b)<<32 + u32(b[n-4:])) ^ key(8)
		h = (h ^ bits.RotateLeft64(h, 49) ^ bits.RotateLeft64(h, 24)) * prime
		h = (h ^ (h>>35 + n)) * prime
		return h ^ h>>28
	case n > 0:
		h = (uint64(b[0])<<16 | uint64(b[n/2])<<24 | uint64(b[n-1]) | n<<8) ^ u32(secret) ^ u32(secret[4:])
	}
	h = (h ^ h>>33) * prime64b
	h = (h ^ h>>29) * prime64c
	return h ^ h>>32
}

// xxh3Lanes accumulates stripes of 64 bytes, and scrambles the lanes after every 16.
func xxh3Lanes(b []byte) [8]uint64 {
	lanes := [8]uint64{prime32c, prime64a, prime64b, prime64c, prime64d, prime32b, prime64e, prime32a}
	add := func(stripe, key []byte) {
		for i := range lanes {
			data := u64(stripe[8*i:])
			keyed := data ^ u64(key[8*i:])
			lanes[i^1] += data
			lanes[i] += uint64(uint32(keyed)) * (keyed >> 32)
		}
	}
	for stripe := range (len(b) - 1) / 64 {
		add(b[64*stripe:], secret[stripe%16*8:])
		if stripe%16 == 15 {
			for i, lane := range lanes {
				lanes[i] = (lane ^ lane>>47 ^ u64(secret[128+8*i:])) * prime32a
			}
		}
	}
	add(b[len(b)-64:], secret[121:])
	return lanes
}
