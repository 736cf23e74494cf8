// Package errclass sorts a lock's errors into named classes, for histories and the worker
// protocol. Names and texts are the same in both worlds and in every run.
package errclass

import (
	"context"
	"errors"
	"net"
	"regexp"
	"slices"
	"strings"
	"sync"
	"unicode"

	"github.com/lockchaos/simrun/internal/base/limits"
	"github.com/lockchaos/simrun/internal/base/secret"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/lock"
)

// The classes.
const (
	RenewalCapped    = history.RenewalCapped
	LeaseLost        = "lease lost"
	NotHeld          = "not held"
	NotAcquired      = history.NotAcquired
	DeadlineExceeded = "deadline exceeded"
	Cancelled        = "cancelled"
	Network          = history.NetworkError
	Unsupported      = "unsupported"
	Other            = history.OtherError
)

// words are the prefixes of Redis errors that count as classes. ERR is too vague to be one.
var words = []string{
	"NOSCRIPT", "MISCONF", "OOM", "READONLY", "BUSY", "UNKILLABLE", "LOADING", "MASTERDOWN", "NOREPLICAS", "NOAUTH", "WRONGPASS", "NOPERM",
	"CLUSTERDOWN", "MOVED", "ASK", "TRYAGAIN", "CROSSSLOT", "WRONGTYPE", "EXECABORT", "UNBLOCKED",
}

var sentinels = map[string]error{
	RenewalCapped: lock.ErrRenewalCapped, LeaseLost: lock.ErrLeaseLost,
	NotHeld: lock.ErrNotHeld, NotAcquired: lock.ErrNotAcquired,
	DeadlineExceeded: context.DeadlineExceeded, Cancelled: context.Canceled,
	Unsupported: errors.ErrUnsupported,
}

var all = slices.Concat([]string{RenewalCapped, LeaseLost, NotHeld}, words, []string{NotAcquired, DeadlineExceeded, Cancelled, Unsupported, Network, Other})

// All lists the classes. An error that fits several belongs to the first.
func All() []string { return slices.Clone(all) }

// IsRedisCode reports whether a class is the prefix of a Redis error, such as NOSCRIPT.
func IsRedisCode(class string) bool { return slices.Contains(words, class) }

// Known reports whether reason is a class, or a [Reason] with a text.
func Known(reason string) bool {
	class, _ := Split(reason)
	return slices.Contains(all, class)
}

// Of returns an error's class, empty for nil.
func Of(err error) string {
	if err == nil {
		return ""
	}
	word := redisWord(err.Error())
	_, isNetwork := errors.AsType[net.Error](err)
	for _, class := range all {
		if errors.Is(err, sentinels[class]) || class == word || class == Network && isNetwork {
			return class
		}
	}
	return Other
}

// Sentinels returns the classes of the sentinel errors that err wraps, so that another process can rebuild it.
func Sentinels(err error) []string {
	return slices.DeleteFunc(All(), func(class string) bool { return sentinels[class] == nil || !errors.Is(err, sentinels[class]) })
}

// HasSentinel reports whether target is the sentinel error of one of the classes.
func HasSentinel(classes []string, target error) bool {
	return slices.ContainsFunc(classes, func(class string) bool { return errors.Is(sentinels[class], target) })
}

// redisWord finds the prefix of a Redis error, which may be wrapped. The prefix begins a line or
// follows a colon, and more text follows it.
func redisWord(text string) string {
	for line := range strings.Lines(text) {
		for part := range strings.SplitSeq(line, ": ") {
			word, rest, _ := strings.Cut(strings.TrimSpace(part), " ")
			if rest != "" && slices.Contains(words, word) {
				return word
			}
		}
	}
	return ""
}

const (
	maxText = 160  // characters of a text in a history
	maxRaw  = 2000 // bytes of a text before it is scrubbed
	mask    = "#"
)

// Reason returns the class of err. [Other] says nothing, so a colon and the error's text follow it.
func Reason(err error) string {
	class := Of(err)
	if class != Other {
		return class
	}
	return Other + ": " + Scrub(err.Error())
}

// Split separates a [Reason] into its class and its text. It scrubs the text, which may be a worker's.
func Split(reason string) (class, text string) {
	if text, ok := strings.CutPrefix(reason, Other+": "); ok {
		return Other, Scrub(text)
	}
	return reason, ""
}

var (
	// A token may be an address, a time, a UUID or base64.
	token = regexp.MustCompile(`user_script:\d+|[\w+/-]+(?:[.:][\w+/-]+)*={0,2}`)
	piece = regexp.MustCompile(`[^.:=]+=*`)
	masks = regexp.MustCompile(`#(?:[.:]#)+`)
	// A name consists of words: lock_key, SetNX, IllegalStateException, WRONGTYPE.
	name = regexp.MustCompile(`^(?:(?:[a-z]{0,15}(?:[A-Z][a-z]{2,14})*(?:[A-Z][A-Za-z]{0,2})?|[A-Z]{1,14})(?:[_/+-]|=*$))+$`)
	hex  = regexp.MustCompile(`^(?i:[a-f]{6,})$`)
)

// Scrub makes one short line of an error's text. It masks secrets, and the numbers, addresses and random
// tokens, which may differ between two runs of one seed. The line number of a script stays.
func Scrub(message string) string {
	return ScrubKey(secret.Mask(message[:min(len(message), 2*maxRaw)]))
}

// ScrubKey is [Scrub] for the name of a key, which is no secret.
func ScrubKey(message string) string {
	const mostKept = 1000
	message = message[:min(len(message), maxRaw)]
	scrubbed.Lock()
	defer scrubbed.Unlock()
	if _, isKnown := scrubbed.byMessage[message]; !isKnown {
		if len(scrubbed.byMessage) == mostKept {
			clear(scrubbed.byMessage)
		}
		scrubbed.byMessage[strings.Clone(message)] = scrub(message)
	}
	return scrubbed.byMessage[message]
}

// scrubbed has recent results, because a lock that retries gets the same few errors thousands of times.
var scrubbed = struct {
	sync.Mutex
	byMessage map[string]string
}{byMessage: map[string]string{}}

func scrub(message string) string {
	message = strings.ToValidUTF8(strings.TrimSpace(message), "")
	words := strings.FieldsFunc(strings.ReplaceAll(message, "\n", "; "), func(r rune) bool { return r == ' ' || !unicode.IsPrint(r) })
	message = token.ReplaceAllStringFunc(strings.Join(words, " "), func(t string) string {
		if strings.HasPrefix(t, "user_script:") {
			return t
		}
		return piece.ReplaceAllStringFunc(t, func(p string) string {
			if name.MatchString(p) && !hex.MatchString(p) {
				return p
			}
			return mask
		})
	})
	return limits.Shorten(masks.ReplaceAllString(message, mask), maxText)
}
