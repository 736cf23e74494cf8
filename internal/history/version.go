package history

// FormatVersion is the version of the history file that this package writes. The events of older
// files are converted when they are read. A file has the following only from the given version on:
//
//   - 2: In the header, "happens", "own_server" and "does_not_apply". The events "shortened", "changed", "errored",
//     "restarted", "retrying" and "at-replica". The detail "asked" of "checked", and the client "outsider". The
//     "value" of "fired".
//   - 3: In the header, "traits", "effects", "latency", "parts" and "unfenced_reads". The events "published" and
//     "misread".
//   - 4: In the header, "key_order", "period" and the trait "uncancelled". The events "dequeued", "signalled",
//     "at-old-primary", "accessed", "violated" and "logged". The fields "call", "thread", "of", "sent", "answered"
//     and "age", the "value" of a command and of "queued", and the "text" of "fired". A "residue" has its kind in
//     "detail", and its description in "text".
//   - 5: "token", "reply", "dial", "firing", "faults" and "reply_faults", and "sent" in "waiting". The events
//     "rested" and "rewritten", and the traits "pause", "patient", "takes_over", "zero_lease" and "writes_data".
//     "value: 2" in "unlocked", and the "value" of "waiting" and "releasing". Before it, a token can give a command
//     "value: 3" or the "call" "clean-up".
//   - 6: In the header, "cap". The events "work-failed" and "raised", and the finding "stray-release".
//   - 7: In the header, "max_work" and the traits "fails_to_renew" and "goes_on". The "detail" of "work-failed" and
//     "waiting", the "value" of "aborted" and "raised", and a command's "try". The finding "called-again".
//   - 8: "keys", "result", "ended", "outcome", "deadline" and "code". The events "other-command" and "undelivered".
//     The "value" of "misread", and the "call" of a shutdown.
//   - 9: In the header, "exact_cap" and the trait "signals_if_taken".
//   - 10: A "seed" can stand for any moment of a hold.
const FormatVersion = 10

// Feature is something that histories record only from some version on. Its value is that version.
type Feature int

// The features that the judge asks for.
const (
	AnswersToChecks Feature = 2 // what a lock said when it was asked whether it is still held
	RefusalReasons  Feature = 3 // whether the caller of a refused acquire had given up, or did not want to wait
	RequestLinks    Feature = 4 // the call and the thread of each request, and the reports of the application's rules
	Tokens          Feature = 5 // the token and the reply of each request
	TraitGoesOn     Feature = 7 // [Traits].GoesOn
	RequestKeys     Feature = 8 // the keys of each request, which tell the lock's from the service's
	EverySend       Feature = 8 // the requests that did not arrive, and how each ended at its client
)

// Records reports whether the history's version has a feature. No other code asks for the version.
func (h Header) Records(f Feature) bool { return h.Version >= int(f) }
