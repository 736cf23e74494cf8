package shim

import (
	"bytes"
	"regexp"

	"github.com/lockchaos/simrun/internal/judge/attempt"
)

const saveAsUTF8 = "save the source file as UTF-8, without a byte order mark"

// remedies complete the errors with which compilers, interpreters and Redis clients reject a setup that simrun cannot run.
var remedies = []struct{ symptom, remedy string }{
	{`No master found for`, "name that group in the option sentinel_group"}, // only redis-py does not tell Sentinel the name
	{attempt.SlotError.String(), "a Cluster needs all keys of a request in one slot, so name each further key <key>:{<key>}:NAME"},
	{`a wait in native code`, "if gevent, eventlet or a native client waits there, let the adapter run the lock without it, " + useWorker},
	{`class file has wrong version|UnsupportedClassVersionError`, "the project needs a newer JDK, so set SIMRUN_JAVA to the program java of the one that builds it"},
	{`module ([\w.]+) does not "opens ([\w.]+)"`, "if your service starts with --add-opens, pass the same here, as in JAVA_TOOL_OPTIONS=--add-opens=$1/$2=ALL-UNNAMED"},
	{`unmappable character|illegal character: '\\u(feff|0000)|Non-UTF-8|'utf-8' codec can't decode|contain null bytes`, saveAsUTF8},
}

// withRemedy adds what to do to the message of an error, if that is known.
func withRemedy(message string) string {
	for _, r := range remedies {
		symptom := regexp.MustCompile(r.symptom)
		if groups := symptom.FindStringSubmatchIndex(message); groups != nil {
			return string(symptom.ExpandString([]byte(message+"; "), r.remedy, message, groups))
		}
	}
	return message
}

// isUTF16 reports whether a text begins with a byte order mark of UTF-16, which PowerShell writes.
func isUTF16(text []byte) bool {
	return bytes.HasPrefix(text, []byte{0xff, 0xfe}) || bytes.HasPrefix(text, []byte{0xfe, 0xff})
}
