package check

import "github.com/lockchaos/simrun/internal/history"

// Facts is a set of things that a history may show. A property is judged only if the history has all
// the facts that it needs. Otherwise its checker would stay silent, and the lock would seem to pass.
type Facts uint16

// The facts.
const (
	KeyOwner      Facts = 1 << iota // the key says who holds the lock
	Renewals                        // who renews the key
	OneHolder                       // the lock is no semaphore
	ReleaseResult                   // a release reports whether it succeeded
	Releases                        // the lock is no claim, whose key stays on purpose
	Answers                         // what the lock said when it was asked whether it is still held
	Refusals                        // whether the caller of a refused acquire had given up, or did not want to wait
	Calls                           // which call into the lock sent each request
	Rules                           // the reports of the application's own rules
)

// factsOf returns what a history with this header shows.
func factsOf(h history.Header) (facts Facts) {
	linked := h.Records(history.RequestLinks) && h.Mode != history.Live
	for fact, shown := range map[Facts]bool{
		KeyOwner:      !h.BySections,
		Renewals:      !h.Told,
		OneHolder:     h.Permits <= 1,
		ReleaseResult: !h.SilentRelease,
		Releases:      !h.Claim,
		Answers:       h.Records(history.AnswersToChecks),
		Refusals:      h.Records(history.RefusalReasons),
		Calls:         linked,
		Rules:         linked,
	} {
		if shown {
			facts |= fact
		}
	}
	return facts
}

// Needing lists the properties that need any of the facts.
func Needing(facts Facts) (names []string) {
	for _, p := range Properties {
		if p.Needs&facts != 0 {
			names = append(names, p.Name)
		}
	}
	return names
}

// NotJudged lists the properties that a history with this header cannot be checked for.
func NotJudged(h history.Header) []string { return Needing(^factsOf(h)) }
