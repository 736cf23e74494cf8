package topology

import "strings"

// Slots is the number of a Cluster's hash slots.
const Slots = 16384

// Hashed returns the part of a key that decides its slot. Different parts share a slot only by chance.
func Hashed(key string) string {
	_, rest, _ := strings.Cut(key, "{")
	if tag, _, closed := strings.Cut(rest, "}"); closed && tag != "" {
		return tag
	}
	return key
}

// Slot returns a key's slot, by CRC-16/XMODEM.
func Slot(key string) int {
	var crc uint16
	for _, b := range []byte(Hashed(key)) {
		crc ^= uint16(b) << 8
		for range 8 {
			crc = crc<<1 ^ crc>>15*0x1021
		}
	}
	return int(crc % Slots)
}
