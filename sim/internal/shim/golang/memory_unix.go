//go:build unix

package golang

import (
	"context"

	"github.com/tetratelabs/wazero/experimental"
	"golang.org/x/sys/unix"
)

// withAllocator keeps the memory of instances off the heap, where each growth would copy it and start the collector.
func withAllocator(ctx context.Context) context.Context {
	return experimental.WithMemoryAllocator(ctx, experimental.MemoryAllocatorFunc(func(_, most uint64) experimental.LinearMemory {
		reserved, _ := unix.Mmap(-1, 0, int(most), unix.PROT_NONE, unix.MAP_ANON|unix.MAP_PRIVATE) // Reallocate reports a failure
		return mapping(reserved)
	}))
}

// mapping is the address space of an instance.
type mapping []byte

func (m mapping) Reallocate(size uint64) []byte {
	if size > uint64(len(m)) || unix.Mprotect(m[:size], unix.PROT_READ|unix.PROT_WRITE) != nil {
		return nil
	}
	return m[:size:size]
}

func (m mapping) Free() { _ = unix.Munmap(m) }
