package wire

// The methods that only a Go process has.
const (
	Read         = "read"
	TryRead      = "try read"
	Fail         = "fail"  // replaces the release
	Abort        = "abort" // returns false unless the work will return an error
	EndJob       = "end job"
	Occupy       = "occupy"
	CloseClients = "close clients"
)

// What a Go lock lists among its Methods.
const (
	Reentrant  = "reentrant"
	FollowsJob = "follows job"
	Adapted    = "adapted" // it says whether it is Personal
	Personal   = "personal"
)

// What a Go lease lists among its Methods.
const (
	Silent    = "silent"
	Survives  = "survives"
	OwnClient = "own client" // it was granted without a command of Env.Redis
)

// InCollect lets a Go process collect its garbage.
const InCollect = "collect"

// Control is the descriptor from which a Go process reads its inputs. Each higher one is a connection.
const Control = 1000

// The environment variables of a Go process.
const (
	CallVariable    = "SIMRUN_TEST" // the test, and the number of the call in it
	HostVariable    = "HOSTNAME"
	AddressVariable = "SIMRUN_ADDRESS"
	PIDVariable     = "SIMRUN_PID"
)
