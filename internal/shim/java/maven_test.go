package java

import (
	"strings"
	"testing"
)

func TestMavensErrorNamesItsCause(t *testing.T) {
	for output, want := range map[string]string{
		"[ERROR] [ERROR] Some problems were encountered while processing the POMs:\n" +
			"[FATAL] Non-resolvable parent POM for a:b:1 @ line 3, column 11\n[ERROR] The build could not read 1 project -> [Help 1]\n": "Non-resolvable parent",
		"[ERROR] COMPILATION ERROR : \n[ERROR] /src/Lock.java:[3,5] cannot find symbol\n[ERROR] Failed to execute goal\n": "/src/Lock.java:[3,5]",
		"[ERROR] Failed to execute goal compile: Fatal error compiling: java.lang.IllegalAccessError -> [Help 1]\n":       "IllegalAccessError; set JAVA_HOME",
		"[ERROR] Could not find the selected project in the reactor\n":                                                    "Could not find",
	} {
		if got := firstError([]byte(output)); !strings.Contains(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
