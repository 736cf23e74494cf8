//go:build !unix

package golang

import "context"

func withAllocator(ctx context.Context) context.Context { return ctx }
