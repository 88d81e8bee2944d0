package journal

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
)

// Numbers allocates control references for outgoing acknowledgements. Each process leases blocks of numbers, because
// updating a counter in every delivery's transaction would halve a partner's throughput. Gaps are allowed: ISO 9735-1
// requires only uniqueness.
type Numbers struct {
	Pool  *pgxpool.Pool
	Block int64 // how many numbers are leased at a time; 0 means 100

	mu     sync.Mutex
	leased map[string]*block
}

// block is the leased range for one partner and scope. It has its own lock, so that leasing does not delay other
// partners.
type block struct {
	mu        sync.Mutex
	next, end int64
	beyond    atomic.Int64 // a copy of end for readers that do not take the lock

	// Only for floorScope; see continuedScope.
	prepared atomic.Bool // Continue has succeeded
	ended    bool        // documents have taken over the sequence
}

// Next returns a number that no process has returned before for this partner and scope.
func (n *Numbers) Next(ctx context.Context, partner, scope string) (int64, error) {
	b := n.block(partner + "\t" + scope)
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.next == b.end {
		size := n.blockSize()
		var end int64
		err := n.Pool.QueryRow(ctx, `
			insert into control_number (partner_id, scope, next) values ($1, $2, $3 + 1)
			on conflict (partner_id, scope) do update set next = control_number.next + $3
			returning next`, partner, scope, size).Scan(&end)
		if err != nil {
			return 0, fmt.Errorf("reserve control numbers for partner %s: %w", partner, err)
		}
		b.next, b.end = end-size, end
		b.beyond.Store(end)
	}
	b.next++
	return b.next - 1, nil
}

func (n *Numbers) blockSize() int64 { return cmp.Or(n.Block, 100) }

// Lease records the upper bound of the numbers leased from one counter.
type Lease struct {
	Partner string `json:"partner"`
	Scope   string `json:"scope"`
	Next    int64  `json:"next"` // the first number that was not leased
}

// Leased returns the upper bound of the numbers that this process has leased from each counter.
func (n *Numbers) Leased() []Lease {
	n.mu.Lock()
	defer n.mu.Unlock()
	list := make([]Lease, 0, len(n.leased))
	for key, b := range n.leased {
		if end := b.beyond.Load(); end > 0 {
			partner, scope, _ := strings.Cut(key, "\t")
			list = append(list, Lease{partner, scope, end})
		}
	}
	return list
}

// restoreGap is how far counters advance after a restore. It exceeds what all processes can lease between the last
// recorded lease and a data loss.
const restoreGap = 100_000

// SkipTx advances every counter past the known leases, so that no control number is used twice. Call it after the
// database has been restored.
func SkipTx(ctx context.Context, tx pgx.Tx, leased []Lease) error {
	if _, err := tx.Exec(ctx, `update control_number set next = next + $1`, restoreGap); err != nil {
		return fmt.Errorf("skip control numbers: %w", err)
	}
	var b pgx.Batch
	for _, l := range leased {
		b.Queue(`
			insert into control_number (partner_id, scope, next) values ($1, $2, $3)
			on conflict (partner_id, scope) do update set next = greatest(control_number.next, $3)`, l.Partner, l.Scope, l.Next+restoreGap)
	}
	if err := tx.SendBatch(ctx, &b).Close(); err != nil {
		return fmt.Errorf("skip control numbers: %w", err)
	}
	return nil
}

func (n *Numbers) block(key string) *block {
	n.mu.Lock()
	defer n.mu.Unlock()
	b := n.leased[key]
	if b == nil {
		if n.leased == nil {
			n.leased = map[string]*block{}
		}
		b = &block{}
		n.leased[key] = b
	}
	return b
}
