package main

import (
	"bytes"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"log"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

const (
	sources   = "cmd/simrun/packages/"
	manual    = "docs/*.md" // the program's messages cite these pages
	noVersion = "0.0.0"     // as in package.json
)

// wheelVersion spells a version as PEP 440 demands.
func wheelVersion(version string) string {
	return strings.ReplaceAll(strings.Replace(version, "-", ".dev0+", 1), "-", ".")
}

func writeWheel(dir string, p program) error {
	version := wheelVersion(p.version)
	name := "simrun-" + version
	info := name + ".dist-info/"
	a, err := collect(map[string]string{
		sources + "python/simrun/*.py": "simrun/", sources + "python/simrun/py.typed": "simrun/", manual: "simrun/docs/", "LICENSE": info,
	})
	if err != nil {
		return err
	}
	if p.platform != typesOnly {
		a[name+".data/scripts/simrun"] = p.content
	}
	a[info+"METADATA"] = []byte("Metadata-Version: 2.1\nName: simrun\nVersion: " + version +
		"\nSummary: Tests a Redis lock under faults\nLicense: MIT\nRequires-Python: >=3.15\n")
	a[info+"WHEEL"] = []byte("Wheel-Version: 1.0\nGenerator: simrun\nRoot-Is-Purelib: false\n")
	for tag := range strings.SplitSeq(p.platform.wheel, ".") {
		a[info+"WHEEL"] = fmt.Appendf(a[info+"WHEEL"], "Tag: py3-none-%s\n", tag)
	}
	record := []byte(info + "RECORD,,\n")
	for _, file := range a.names() {
		sum := sha256.Sum256(a[file])
		record = fmt.Appendf(record, "%s,sha256=%s,%d\n", file, base64.RawURLEncoding.EncodeToString(sum[:]), len(a[file]))
	}
	a[info+"RECORD"] = record
	return a.writeZip(filepath.Join(dir, name+"-py3-none-"+p.platform.wheel+".whl"))
}

// writeNPM puts all programs into one package, because a project's package.json names one file for all its machines.
func writeNPM(dir string, programs []program) error {
	a, err := collect(map[string]string{sources + "npm/*.*": "package/", manual: "package/docs/", "LICENSE": "package/"})
	if err != nil {
		return err
	}
	for _, p := range programs {
		if p.platform != typesOnly {
			a["package/bin/"+p.platform.node+"/simrun"] = p.content
		}
	}
	const manifest = "package/package.json"
	version := programs[0].version
	a[manifest] = bytes.Replace(a[manifest], []byte(noVersion), []byte(version), 1)
	return a.writeTar(filepath.Join(dir, "simrun-"+version+".tgz"))
}

// writeJar packs the shim's own Env, so the two cannot differ. A run loads it from the shim.
func writeJar(dir, version string) error {
	if exec.Command("javac", "--release", "25", "-version").Run() != nil { // macOS has a javac even without a JDK
		log.Print("skipped the jar, which needs JDK 25 or later")
		return nil
	}
	classes, err := os.MkdirTemp("", "simrun-jar-")
	if err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(classes) }()
	const shim = "sim/internal/shim/java"
	javac := exec.Command("javac", "-J-XX:TieredStopAtLevel=1", "-source", "25", "-target", "25", "-encoding", "UTF-8", "-g", "-implicit:none",
		"--add-exports=java.base/jdk.internal.misc=ALL-UNNAMED", "-sourcepath", shim, "-d", classes, shim+"/simrun/Env.java", sources+"java/simrun/Simrun.java")
	if output, err := javac.CombinedOutput(); err != nil {
		return fmt.Errorf("javac: %w:\n%s", err, output)
	}
	a, err := collect(map[string]string{filepath.Join(classes, "simrun", "*.class"): "simrun/", "LICENSE": "META-INF/"})
	if err != nil {
		return err
	}
	a["META-INF/MANIFEST.MF"] = []byte("Manifest-Version: 1.0\nAutomatic-Module-Name: simrun\n")
	return a.writeZip(filepath.Join(dir, "simrun-"+version+".jar"))
}
