package wire

// FileOperation is a change of a real file that has not happened yet. In the middle of a step, a shim sends it as
// the only field of an [Answer], and waits for the line "true" or "false". After "false", the operation fails with EPERM.
type FileOperation struct {
	Do    string // FileOpen, or an action of package realfiles
	Path  []byte // not every name is UTF-8
	Flags int    // of the system call open
	Stack string
}

// FileOpen is the operation whose flags say what it does.
const FileOpen = "open"

// FileGuard reports whether an operation may happen. It asks for the stack only if it needs that.
type FileGuard func(op FileOperation, stack func() string) bool
