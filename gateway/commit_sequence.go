package gateway

import (
	"context"
	"errors"
	"sync"
)

// Limits on the consecutive deliveries of a Sequence that share one transaction.
const (
	maxRunMembers = 64
	maxRunBytes   = 512 << 10
)

// ErrOutOfTurn means that a delivery was not stored because an earlier one in its Sequence failed.
var ErrOutOfTurn = errors.New("an earlier delivery in the sequence failed")

// Sequence orders deliveries that are received concurrently, such as the records of one Kafka partition. They are
// parsed in parallel, but a delivery takes effect only after all earlier deliveries have taken effect, or together with
// them in one transaction. An accepted duplicate has no effect and is answered at once. The zero value is ready to use;
// after a failure, start a new Sequence.
//
// Deliveries also lock their keys in sequence order. This prevents deadlock: a delivery that holds a lock never waits,
// directly or through another sequence, for a delivery that needs the same lock.
type Sequence struct {
	mu    sync.Mutex
	turns []*Turn // from the first that is not done
}

// Turn is the position of one delivery in a Sequence. Assign it to Delivery.Turn.
type Turn struct {
	sequence *Sequence
	mayLock  latch // all earlier turns have locked their keys
	first    latch // all earlier turns are done, or one has failed

	// Guarded by sequence.mu.
	locked, done, failed bool
	abandoned            bool          // an earlier turn has failed
	offered              *member       // prepared and waiting, so an earlier turn may commit it
	tried                chan struct{} // closed when an earlier turn has tried to commit offered
}

// latch is opened once, under the mutex of its sequence.
type latch struct {
	c      chan struct{}
	isOpen bool
}

func (l *latch) open() {
	if !l.isOpen {
		l.isOpen = true
		close(l.c)
	}
}

// Next appends a turn. The caller must call Done on the returned Turn.
func (s *Sequence) Next() *Turn {
	t := &Turn{sequence: s, mayLock: latch{c: make(chan struct{})}, first: latch{c: make(chan struct{})}}
	s.update(func() { s.turns = append(s.turns, t) })
	return t
}

// update applies a change and releases the turns that may proceed.
func (s *Sequence) update(change func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	change()
	for len(s.turns) > 0 && s.turns[0].done && !s.turns[0].failed {
		s.turns[0], s.turns = nil, s.turns[1:]
	}
	if len(s.turns) == 0 {
		return
	}
	if s.turns[0].failed {
		for _, t := range s.turns[1:] {
			t.abandoned = true
			t.mayLock.open()
			t.first.open()
		}
		return
	}
	s.turns[0].first.open()
	for _, t := range s.turns {
		if t.mayLock.open(); !t.locked && !t.done {
			break
		}
	}
}

// Done ends the turn. Pass false for ok if the delivery must be retried, in which case later deliveries fail with
// ErrOutOfTurn.
func (t *Turn) Done(ok bool) {
	t.sequence.update(func() { t.done, t.failed = true, !ok })
}

// Wait blocks until all earlier turns are done, and returns ErrOutOfTurn if one has failed. A nil Turn does not wait.
func (t *Turn) Wait(ctx context.Context) error {
	if t == nil {
		return nil
	}
	return t.await(ctx, t.first.c)
}

func (t *Turn) await(ctx context.Context, opened <-chan struct{}) error {
	select {
	case <-opened:
	case <-ctx.Done():
		return ctx.Err()
	}
	t.sequence.mu.Lock()
	defer t.sequence.mu.Unlock()
	if t.abandoned {
		return ErrOutOfTurn
	}
	return nil
}

// lockKeysInTurn is lockKeysInProcess in the order of the delivery's sequence, if it has one.
func (g *Gateway) lockKeysInTurn(ctx context.Context, in *deliveryState) (unlock func(), err error) {
	t := in.Turn
	if t != nil {
		if err := t.await(ctx, t.mayLock.c); err != nil {
			return nil, err
		}
	}
	unlock, ok := g.lockKeysInProcess(in)
	if !ok {
		return nil, ErrBusy
	}
	if t != nil {
		t.sequence.update(func() { t.locked = true })
	}
	return unlock, nil
}

// offer lets an earlier turn commit m with its own delivery, and waits until one has tried or until t is first. It
// reports whether one has tried; m then holds the result.
func (t *Turn) offer(ctx context.Context, m *member) (tried bool) {
	s, done := t.sequence, make(chan struct{})
	s.mu.Lock()
	t.offered, t.tried = m, done
	s.mu.Unlock()
	select {
	case <-done:
		return true
	case <-t.first.c:
	case <-ctx.Done():
	}
	s.mu.Lock()
	taken := t.offered == nil
	t.offered = nil
	s.mu.Unlock()
	if taken {
		<-done // a group has its own timeout
	}
	return taken
}

// lead makes the offered deliveries that directly follow t the followers of m, and returns their total size. t must be
// first. The caller calls release when the group has ended.
func (t *Turn) lead(m *member) (size int64, release func()) {
	s := t.sequence
	s.mu.Lock()
	defer s.mu.Unlock()
	var waiting []chan struct{}
	for _, next := range s.turns[1:] {
		if next.done && !next.failed {
			continue
		}
		if next.offered == nil || len(m.followers)+1 == maxRunMembers || size >= maxRunBytes {
			break
		}
		size += next.offered.in.Payload.Size()
		m.followers, waiting = append(m.followers, next.offered), append(waiting, next.tried)
		next.offered = nil
	}
	return size, func() {
		for _, tried := range waiting {
			close(tried)
		}
	}
}
