package processes

import "syscall"

var _ = syscall.Flock // wasip1 lacks it
