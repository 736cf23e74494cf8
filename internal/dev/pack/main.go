// Command pack builds the packages in cmd/simrun/packages around built programs: a wheel for each, one npm
// package for all, and a jar without any. Run it in the root of the checkout. Only the jar needs more than Go.
//
//	go run ./internal/dev/pack FOLDER PROGRAM...
package main

import (
	"bytes"
	"debug/buildinfo"
	"errors"
	"fmt"
	"log"
	"os"
	"strings"

	"golang.org/x/mod/semver"
)

func main() {
	log.SetFlags(0)
	log.SetPrefix("pack: ")
	if len(os.Args) < 3 {
		log.Fatal("usage: pack FOLDER PROGRAM...")
	}
	if err := pack(os.Args[1], os.Args[2:]); err != nil {
		log.Fatal(err)
	}
}

func pack(dir string, paths []string) error {
	var programs []program
	for _, path := range paths {
		p, err := readProgram(path)
		if err != nil {
			return fmt.Errorf("%s: %w", path, err)
		}
		if err := writeWheel(dir, p); err != nil {
			return err
		}
		programs = append(programs, p)
	}
	return errors.Join(writeNPM(dir, programs), writeJar(dir, programs[0].version))
}

// platform has the names of a system and a processor for pip and Node.
type platform struct{ wheel, node string }

// platforms lists where adapters run. The program needs no C library, and says itself which macOS it needs.
var platforms = map[string]platform{
	"linux/amd64":  {"manylinux_2_17_x86_64.musllinux_1_1_x86_64", "linux-x64"},
	"linux/arm64":  {"manylinux_2_17_aarch64.musllinux_1_1_aarch64", "linux-arm64"},
	"darwin/amd64": {"macosx_" + leastMacOS + "_x86_64", "darwin-x64"},
	"darwin/arm64": {"macosx_" + leastMacOS + "_arm64", "darwin-arm64"},
}

// typesOnly stands for any other platform, such as Windows. A project's dependencies must install there too.
var typesOnly = platform{wheel: "any"}

type program struct {
	platform platform
	version  string // such as 1.2.3, or 1.2.4-0.20260102150405-abcdef123456 after that tag
	content  []byte
}

func readProgram(path string) (program, error) {
	content, err := os.ReadFile(path)
	if err != nil {
		return program{}, err
	}
	info, err := buildinfo.Read(bytes.NewReader(content))
	if err != nil {
		return program{}, err
	}
	settings := map[string]string{}
	for _, s := range info.Settings {
		settings[s.Key] = s.Value
	}
	p := program{typesOnly, noVersion, content}
	if known, ok := platforms[settings["GOOS"]+"/"+settings["GOARCH"]]; ok {
		p.platform = known
	}
	if strings.Contains(p.platform.wheel, leastMacOS) {
		version, err := macOSVersion(content)
		if err != nil {
			return program{}, err
		}
		p.platform.wheel = strings.Replace(p.platform.wheel, leastMacOS, version, 1)
	}
	if version, ok := strings.CutPrefix(semver.Canonical(info.Main.Version), "v"); ok {
		p.version = version
	}
	return p, nil
}
