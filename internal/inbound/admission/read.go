package admission

import "context"

// ReadMode determines how a read of a stored payload obtains its memory.
type ReadMode int

// The read modes.
const (
	UnreservedRead  ReadMode = iota // reserves nothing, so it is safe inside another read
	BackgroundRead                  // waits until its context ends
	InteractiveRead                 // fails after a short wait
)

type readModeKey struct{}

// WithReadMode returns a context whose reads have the given mode.
func WithReadMode(ctx context.Context, mode ReadMode) context.Context {
	return context.WithValue(ctx, readModeKey{}, mode)
}

// ReadModeOf returns the mode of ctx. The default is UnreservedRead, because reads may be nested.
func ReadModeOf(ctx context.Context) ReadMode {
	mode, _ := ctx.Value(readModeKey{}).(ReadMode)
	return mode
}
