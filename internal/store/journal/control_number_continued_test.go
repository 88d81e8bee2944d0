package journal_test

import (
	"errors"
	"math/rand/v2"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/internal/store/journal"
	"github.com/edigw/edigw/internal/testkit/pgtest"
)

const lastISA13, lastUNB0020 = 999_999_999, 99_999_999_999_999

func wantAcknowledgement(t *testing.T, n *journal.Numbers, partner string, by journal.Numbering, want int64) {
	t.Helper()
	if got, err := n.NextAcknowledgement(t.Context(), partner, by); err != nil || got != want {
		t.Errorf("with %+v: got %d, %v; want %d", by, got, err, want)
	}
}

func skipAfterRestore(t *testing.T, pool *pgxpool.Pool, leased []journal.Lease) {
	t.Helper()
	if err := pgx.BeginFunc(t.Context(), pool, func(tx pgx.Tx) error { return journal.SkipTx(t.Context(), tx, leased) }); err != nil {
		t.Fatal(err)
	}
}

func TestAcknowledgementsContinueFromTheFirstControlNumber(t *testing.T) {
	t.Parallel()
	n := &journal.Numbers{Pool: pgtest.New(t)}
	const reserved = journal.ReservedFrom
	for _, c := range []struct {
		partner string
		by      journal.Numbering
		want    int64
	}{
		{"later", journal.Numbering{}, 1},
		{"later", journal.Numbering{First: 50, Last: lastISA13}, 101}, // 1 to 100 are leased
		{"later", journal.Numbering{First: 150, Last: lastISA13}, 150},
		{"later", journal.Numbering{First: 90_000, Last: lastISA13}, 90_000},
		{"later", journal.Numbering{First: 70, Last: lastISA13}, 90_001},
		{"later", journal.Numbering{First: reserved - 1, Last: lastISA13}, journal.ReservedUntil},

		{"long", journal.Numbering{First: 20261230000001, Last: lastUNB0020}, 20261230000001},
		{"long", journal.Numbering{First: 20261230000001, Last: lastISA13}, reserved + 1},
		{"last", journal.Numbering{First: lastISA13, Last: lastISA13}, lastISA13},
		{"last", journal.Numbering{First: lastISA13, Last: lastISA13}, reserved + 1},

		{"sending", journal.Numbering{First: 90_000, Last: lastISA13, SendsDocuments: true}, reserved + 1},
		{"sending", journal.Numbering{First: 90_000, Last: lastISA13}, reserved + 2}, // documents may have used 90000
		{"sending", journal.Numbering{First: 700_000_000, Last: lastISA13, SendsDocuments: true}, 900_000_003},
		{"sending", journal.Numbering{First: 20261230000001, Last: lastUNB0020, SendsDocuments: true}, 99_999_900_000_004},
		{"sending", journal.Numbering{First: 950_000_000, Last: lastISA13, SendsDocuments: true}, reserved + 5}, // no room above
	} {
		wantAcknowledgement(t, n, c.partner, c.by, c.want)
	}
}

func TestContinuedNumbersAreNotReusedAfterARestore(t *testing.T) {
	t.Parallel()
	pool := pgtest.New(t)
	by := journal.Numbering{First: 900_000, Last: lastISA13}
	if err := (&journal.Numbers{Pool: pool}).Continue(t.Context(), "prepared"); err != nil {
		t.Fatal(err)
	}
	// The backup has the counters of one partner, from before its first acknowledgement. Of the other, only a lease is known.
	lost := &journal.Numbers{Pool: pool}
	wantAcknowledgement(t, lost, "leased", by, 900_000)
	if _, err := pool.Exec(t.Context(), `delete from control_number where partner_id = 'leased'`); err != nil {
		t.Fatal(err)
	}
	skipAfterRestore(t, pool, lost.Leased())
	wantAcknowledgement(t, &journal.Numbers{Pool: pool}, "prepared", by, 1_000_000)
	wantAcknowledgement(t, &journal.Numbers{Pool: pool}, "leased", by, 1_000_100)
}

// Each process has its own, possibly outdated, settings. Next is all that a release without the feature calls.
func TestNoControlNumberIsIssuedTwice(t *testing.T) {
	t.Parallel()
	pool := pgtest.New(t)
	firsts := []int64{0, 3, 20, 90_000, journal.ReservedFrom - 4, 700_000_000}
	for seed, partner := range []string{"a", "b", "c", "d", "e", "f"} {
		random := rand.New(rand.NewPCG(uint64(seed), 0))
		processes := []*journal.Numbers{{Pool: pool, Block: 3}, {Pool: pool, Block: 3}}
		used := map[int64]bool{}
		for step := range 60 {
			n, first := processes[random.IntN(2)], firsts[random.IntN(1+seed)]
			var number int64
			var err error
			switch kind := random.IntN(4); {
			case kind == 0:
				number, err = n.Next(t.Context(), partner, journal.AcknowledgementScope)
			case kind == 1 && step > 30:
				err = errors.Join(n.Reserve(t.Context(), partner), pgx.BeginFunc(t.Context(), pool, func(tx pgx.Tx) (err error) {
					number, err = n.ConsecutiveFrom(t.Context(), tx, partner, "documents "+partner, first, 0)
					return err
				}))
			default:
				number, err = n.NextAcknowledgement(t.Context(), partner, journal.Numbering{First: first, Last: lastISA13})
			}
			if errors.As(err, new(*journal.NumberUsedError)) {
				continue
			}
			if err != nil || used[number] {
				t.Fatalf("partner %s, step %d: got %d, %v", partner, step, number, err)
			}
			used[number] = true
		}
	}
}
