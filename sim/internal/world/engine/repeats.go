package engine

import "context"

// RepeatFunc is told why a live run begins again, and at which scale.
type RepeatFunc func(why string, scale float64)

type repeatKey struct{}

// OnRepeat returns a context whose live runs call report before each repeat.
func OnRepeat(ctx context.Context, report RepeatFunc) context.Context {
	return context.WithValue(ctx, repeatKey{}, report)
}

// ReportRepeat calls the function of [OnRepeat], if ctx has one.
func ReportRepeat(ctx context.Context, why string, scale float64) {
	if report, ok := ctx.Value(repeatKey{}).(RepeatFunc); ok {
		report(why, scale)
	}
}
