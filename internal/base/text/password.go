package text

import (
	"regexp"
	"strings"
)

// urlPassword ends at the last @, because people put passwords into URLs without escaping them.
var urlPassword = regexp.MustCompile(`(://[^\s:/]*:)[^\s"]+@`)

// MaskPasswords replaces the password of each URL in s.
func MaskPasswords(s string) string {
	if !strings.Contains(s, "://") { // each event passes here
		return s
	}
	return urlPassword.ReplaceAllString(s, "${1}xxxxx@")
}
