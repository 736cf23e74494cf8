package main

import (
	"bytes"
	"debug/macho"
	"errors"
	"fmt"
)

// leastMacOS stands for the result of [macOSVersion] in a wheel's tag.
const leastMacOS = "VERSION"

// buildVersion is the load command LC_BUILD_VERSION. Its fourth word has the least version of the system.
const buildVersion, leastVersionAt = 0x32, 12

// macOSVersion returns the least macOS that a program runs on, as in 13_0. The Go that has built it decides that.
func macOSVersion(content []byte) (string, error) {
	file, err := macho.NewFile(bytes.NewReader(content))
	if err != nil {
		return "", err
	}
	for _, load := range file.Loads {
		if raw := load.Raw(); len(raw) >= leastVersionAt+4 && file.ByteOrder.Uint32(raw) == buildVersion {
			return fmt.Sprintf("%d_0", file.ByteOrder.Uint32(raw[leastVersionAt:])>>16), nil // pip knows no minor versions
		}
	}
	return "", errors.New("it does not say which macOS it needs")
}
