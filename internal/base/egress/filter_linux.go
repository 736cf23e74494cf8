//go:build amd64 || arm64

package egress

import (
	"os"
	"slices"
	"strconv"
	"strings"
	"unsafe"

	"golang.org/x/sys/unix"
)

// systemCall is the struct seccomp_data of seccomp(2).
type systemCall struct {
	number, _   uint32
	instruction uint64
	args        [6]uint64
}

// callSite returns the address from which package syscall enters the kernel, as it does to read this file.
func callSite() (uint64, error) {
	call, err := os.ReadFile("/proc/thread-self/syscall")
	if err != nil {
		return 0, err
	}
	line := strings.TrimSpace(string(call))
	return strconv.ParseUint(line[strings.LastIndex(line, " ")+1:], 0, 64)
}

// program is a part of a seccomp filter.
type program = []unix.SockFilter

var (
	allow = program{{Code: unix.BPF_RET | unix.BPF_K, K: unix.SECCOMP_RET_ALLOW}}
	hold  = program{{Code: unix.BPF_RET | unix.BPF_K, K: unix.SECCOMP_RET_USER_NOTIF}}
)

func fail(errno unix.Errno) program {
	return program{{Code: unix.BPF_RET | unix.BPF_K, K: unix.SECCOMP_RET_ERRNO | uint32(errno)}}
}

// when runs then if the 32 bits at an offset of the [systemCall] pass a test.
func when(offset uintptr, test uint16, value uint32, then ...program) program {
	body := slices.Concat(then...)
	return append(program{
		{Code: unix.BPF_LD | unix.BPF_W | unix.BPF_ABS, K: uint32(offset)},
		{Code: unix.BPF_JMP | test | unix.BPF_K, K: value, Jf: uint8(len(body))},
	}, body...)
}

func whenCall(number uint32, then ...program) program {
	return when(unsafe.Offsetof(systemCall{}.number), unix.BPF_JEQ, number, append(then, allow)...)
}

func argument(n uintptr) uintptr { return unsafe.Offsetof(systemCall{}.args) + 8*n }

// maxExempt keeps the jumps of a filter within their one byte.
const maxExempt = 64

// filter holds back the calls that [watcher.writesOf] knows. For the exempt descriptors it holds back only close. It
// sees only the calls from site, because the runtime and the race detector keep the watcher from running. So does a
// fork, which therefore fails at once.
func filter(site uint64, exempt []int) program {
	const instruction = unsafe.Offsetof(systemCall{}.instruction)
	holdGo := when(instruction, unix.BPF_JEQ, uint32(site), when(instruction+4, unix.BPF_JEQ, uint32(site>>32), hold))
	var allowExempt, holdExempt program
	for _, fd := range exempt {
		allowExempt = append(allowExempt, when(argument(0), unix.BPF_JEQ, uint32(fd), allow)...)
		holdExempt = append(holdExempt, when(argument(0), unix.BPF_JEQ, uint32(fd), hold)...)
	}
	holdWrite := when(argument(0), unix.BPF_JGT, uint32(unix.Stderr), allowExempt, holdGo)
	all := slices.Concat(
		whenCall(unix.SYS_WRITE, holdWrite),
		whenCall(unix.SYS_WRITEV, holdWrite),
		whenCall(unix.SYS_CLOSE, holdExempt, holdGo),
		whenCall(unix.SYS_OPENAT, when(argument(2), unix.BPF_JSET, unix.O_WRONLY|unix.O_RDWR|unix.O_TRUNC|unix.O_CREAT, holdGo)),
		whenCall(unix.SYS_CLONE, when(argument(0), unix.BPF_JSET, unix.CLONE_THREAD, allow), fail(unix.EPERM)),
		whenCall(unix.SYS_CLONE3, fail(unix.ENOSYS)), // the C library then makes its threads with clone
		whenCall(unix.SYS_EXECVE, fail(unix.EPERM)),
		whenCall(unix.SYS_EXECVEAT, fail(unix.EPERM)),
	)
	for _, number := range []uint32{
		unix.SYS_SENDTO, unix.SYS_SENDMSG, unix.SYS_SENDMMSG, unix.SYS_SENDFILE, unix.SYS_SPLICE, unix.SYS_COPY_FILE_RANGE, unix.SYS_PWRITE64,
		unix.SYS_FTRUNCATE, unix.SYS_TRUNCATE, unix.SYS_UNLINKAT, unix.SYS_RENAMEAT, unix.SYS_RENAMEAT2,
		unix.SYS_MKDIRAT, unix.SYS_MKNODAT, unix.SYS_LINKAT, unix.SYS_SYMLINKAT,
		unix.SYS_FCHMOD, unix.SYS_FCHMODAT, unix.SYS_FCHMODAT2, unix.SYS_FCHOWN, unix.SYS_FCHOWNAT, unix.SYS_UTIMENSAT,
	} {
		all = append(all, whenCall(number, holdGo)...)
	}
	return append(all, allow...)
}

// install gives all threads the filter, and returns the descriptor of its notifications.
func install(filter program) (uintptr, error) {
	if err := unix.Prctl(unix.PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0); err != nil {
		return 0, err
	}
	const flags = unix.SECCOMP_FILTER_FLAG_NEW_LISTENER | unix.SECCOMP_FILTER_FLAG_TSYNC | unix.SECCOMP_FILTER_FLAG_TSYNC_ESRCH |
		unix.SECCOMP_FILTER_FLAG_SPEC_ALLOW // or older kernels slow the process down with a mitigation
	whole := unix.SockFprog{Len: uint16(len(filter)), Filter: &filter[0]}
	listener, _, errno := unix.Syscall(unix.SYS_SECCOMP, unix.SECCOMP_SET_MODE_FILTER, flags, uintptr(unsafe.Pointer(&whole)))
	if errno != 0 {
		return 0, errno
	}
	return listener, nil
}
