package history

import (
	"cmp"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"
)

// KeyText returns the name of a key or channel in a form that JSON and a terminal keep. Any bytes can be a name, so
// one that is not text gets escapes such as \xac.
func KeyText(key string) string {
	if utf8.ValidString(key) && !strings.ContainsFunc(key, unicode.IsControl) {
		return key
	}
	quoted := strconv.Quote(key)
	return quoted[1 : len(quoted)-1]
}

// SetKey notes the key that shows the lock's holder.
func (t *Traits) SetKey(key string) {
	t.Key = KeyText(key)
	t.KeyEscaped = t.Key != key
}

// RawKey returns Key as Redis has it.
func (t Traits) RawKey() string {
	if !t.KeyEscaped {
		return t.Key
	}
	raw, _ := strconv.Unquote(`"` + t.Key + `"`) // only an edited file fails
	return cmp.Or(raw, t.Key)
}
