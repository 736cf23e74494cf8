package history

// The values of [Event].Call. A request has a Call only if the run could see which goroutine sent it:
// in virtual time, from version 4 on.
const (
	InAcquire = "acquire"
	InRelease = "release"
	InExtend  = "extend"
	InCheck   = "check" // the holder asked whether it still holds the lock
	InClose   = "close"
	InNew     = "new" // the lock's constructor, or the start of a worker; only in a [Finding]
	// InBackground means that the sending goroutine was started by a call that has returned, by a
	// timer, or by the lock's constructor.
	InBackground = "background"
	// InCleanUp is like InBackground, for a goroutine of an attempt whose acquire or release has failed.
	// Version 4 also has it for a request with the token of a try that has failed.
	InCleanUp   = "clean-up"
	InNeighbour = "neighbour" // any call into a neighbour's lock
)

// callOf has the methods of a lock, and the requests to a worker.
var callOf = map[string]string{
	"New": InNew, "Acquire": InAcquire, "Release": InRelease, "Extend": InExtend, "Held": InCheck, "Close": InClose,
	"start": InNew, "acquire": InAcquire, "release": InRelease, "extend": InExtend, "held": InCheck, "close": InClose,
}

// CallOf returns the Call for a method of a lock or a request to a worker, or "" if it has none.
func CallOf(method string) string { return callOf[method] }

// The Value of a [Command] that repeats an earlier one of the same call, or that its call no longer needs.
const (
	Resent     = 1 // the earlier one had no reply yet
	AskedAgain = 2 // the earlier one had its reply, and the acquire has the key already; only in virtual time
	Abandoned  = 3 // it has the token of a try that its acquire has replaced with another; only in version 4
)

// The values of [Event].Try. A try is a request like the one by which an acquire has last created the key.
const (
	NestedTry = "nested" // its call has got the key already, at another place of the code
	LateTry   = "late"   // it was sent after its acquire had failed
)

// The values of [Event].Reply. Locks differ in what their scripts return, so these say what the server had.
const (
	Held    = "held"     // after the command, the server's key had the command's token
	NotHeld = "not-held" // it did not
	Replied = "ok"       // the command has no token
	Error   = "error"    // of Redis, or of a proxy
)

// The values of [Event].Result. An error has none.
const (
	NilResult      = "nil"
	EmptyResult    = "empty"
	StatusResult   = "status" // such as OK
	ZeroResult     = "zero"
	PositiveResult = "positive"
	NegativeResult = "negative"
	TokenResult    = "token" // the value by which the sender's attempt has had the key
	ValueResult    = "value" // any other string or collection
)

// The values of [Event].Outcome.
const (
	TimedOut = "timed-out" // a deadline of its connection or its context passed
	// Cancelled means that its context was cancelled, or that the client closed its connection. Behind a shim, a timeout
	// also shows in this way.
	Cancelled        = "cancelled"
	ConnectionFailed = "connection-failed" // the other side refused, reset or closed its connection
)

// OfService is the Value of [Undelivered] for what would have been an [OtherCommand].
const OfService = 1

// Dialing is the Detail of [Undelivered] for a connection that did not open.
const Dialing = "dial"

// The values of [Header].KeyOrder.
const (
	SameOrder      = "same"
	OppositeOrders = "opposite"
)
