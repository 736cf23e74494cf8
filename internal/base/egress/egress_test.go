package egress

import "testing"

const get, del = "*2\r\n$3\r\nGET\r\n$1\r\nk\r\n", "*2\r\n$3\r\nDEL\r\n$1\r\nk\r\n"

func TestOnlyAWholeMessageOfKnownReadsIsHarmless(t *testing.T) {
	for message, want := range map[string]bool{
		get: true, get + "*1\r\n$4\r\nping\r\n": true,
		del: false, get + del: false, "*2\r\n": false, "DEL k\r\n": false, "\x17\x03": false,
		"*3\r\n$4\r\nEVAL\r\n": false, "*3\r\n$7\r\nPUBLISH\r\n": false, "*4\r\n$8\r\nJSON.SET\r\n": false,
	} {
		if got := (Write{head: []byte(message), isWhole: true}).OnlyReads(); got != want {
			t.Errorf("%q only reads: %t", message, got)
		}
	}
	if (Write{head: []byte(get)}).OnlyReads() {
		t.Error("the start of a message stands for all of it")
	}
}
