// Package wait blocks a test until a condition holds.
//
// A wait fails only when nothing has changed for Stall, so a busy machine delays a test without failing it. Tests have
// no deadlines of their own.
package wait

import (
	"testing"
	"time"
)

// Stall is the time without progress after which a wait fails.
const Stall = 5 * time.Minute

// The polling interval grows with the time waited, so that short waits end promptly and long ones cost little.
const (
	minInterval = 2 * time.Millisecond
	maxInterval = 500 * time.Millisecond
)

const watchInterval = 10 * time.Second

// Progress calls poll until it reports done. The test fails if poll returns the same progress for Stall. The
// description completes the sentence "waiting until …".
func Progress(t testing.TB, description string, poll func() (progress string, done bool)) {
	t.Helper()
	start := time.Now()
	last, changed := "", start
	for {
		progress, done := poll()
		switch {
		case done:
			return
		case progress != last:
			last, changed = progress, time.Now()
		case time.Since(changed) > Stall:
			t.Fatalf("no progress for %v while waiting until %s\n%s", Stall, description, progress)
		}
		time.Sleep(min(maxInterval, minInterval+time.Since(start)/8))
	}
}

// Until is Progress for a condition that has no intermediate states.
func Until(t testing.TB, description string, holds func() bool) {
	t.Helper()
	Progress(t, description, func() (string, bool) { return "", holds() })
}

// Watch calls stalled if progress returns the same value for Stall, unless stop is called first. It is for a test that
// blocks in a call, which stalled can interrupt. Both functions run in another goroutine.
func Watch(progress func() string, stalled func()) (stop func()) {
	stopped := make(chan struct{})
	go func() {
		last, changed := "", time.Now()
		for time.Since(changed) < Stall {
			select {
			case <-stopped:
				return
			case <-time.After(watchInterval):
			}
			if now := progress(); now != last {
				last, changed = now, time.Now()
			}
		}
		stalled()
	}()
	return func() { close(stopped) }
}

// Receive returns the next value from c, or the zero value if c is closed. The test fails after Stall.
func Receive[T any](t testing.TB, description string, c <-chan T) (value T) {
	t.Helper()
	select {
	case value = <-c:
	case <-time.After(Stall):
		t.Fatalf("no progress for %v while waiting until %s", Stall, description)
	}
	return value
}
