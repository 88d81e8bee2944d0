package cli

import (
	"fmt"
	"io"
	"sync"
	"time"
)

// progress reports on standard error: one updating line on a terminal, otherwise a line every ten seconds. It prints
// nothing for a single item.
type progress struct {
	mu        sync.Mutex
	w         io.Writer
	terminal  bool
	total     int
	finished  int
	failed    int
	skipped   int    // finished by an earlier run
	word      string // label for failed items
	begun     time.Time
	printedAt time.Time
	shown     bool // a line has been printed
}

func (a *app) progressOf(total int) *progress {
	return &progress{w: unfiltered(a.stderr), terminal: terminal(a.stderr), total: total, word: "failed", begun: time.Now(),
		printedAt: time.Now()}
}

func (p *progress) done(ok bool) {
	if ok {
		p.Advance(1, 0)
	} else {
		p.Advance(1, 1)
	}
}

// Advance adds finished items, of which failed did not succeed.
func (p *progress) Advance(finished, failed int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.finished += finished
	p.failed += failed
	if p.total > 1 && p.due() {
		p.print()
	}
}

// due reports whether it is time for the next line.
func (p *progress) due() bool {
	every := 10 * time.Second
	if p.terminal {
		every = 200 * time.Millisecond
	}
	return time.Since(p.printedAt) >= every
}

func (p *progress) print() {
	passed := time.Since(p.begun)
	rate := float64(p.finished-p.skipped) / passed.Seconds()
	left := time.Duration(float64(p.total-p.finished) / rate * float64(time.Second)).Round(time.Second)
	p.show(fmt.Sprintf("%d of %d, %d %s, %.1f/s, %s remaining", p.finished, p.total, p.failed, p.word, rate, left))
}

func (p *progress) show(line string) {
	p.printedAt = time.Now()
	p.shown = true
	if p.terminal {
		fmt.Fprintf(p.w, "\r\x1b[K%s", line)
		return
	}
	fmt.Fprintln(p.w, line)
}

// End clears the progress line.
func (p *progress) End() {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.terminal && (p.total > 1 || p.shown) {
		fmt.Fprint(p.w, "\r\x1b[K")
	}
}

// Skip counts items that an earlier run finished, without affecting the rate.
func (p *progress) Skip(finished int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.finished, p.skipped = finished, finished
}
