package dedup_test

import (
	"crypto/sha256"
	"slices"
	"strconv"
	"testing"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/testkit/pgtest"
)

func TestMayHaveAbsorbedFetchesALargeBatchOnce(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	pool := pgtest.Pool(t, pgtest.WithParameters(pgtest.URL(t), "pool_max_conns=1"))
	messages := make([]dedup.MessageState, 1000)
	for i := range messages {
		messages[i] = dedup.MessageState{SHA256: sha256.Sum256([]byte(strconv.Itoa(i))), Fate: dedup.Posted}
	}
	refs := []dedup.Ref{{Partner: "acme", ID: "posted"}, {Partner: "acme", ID: "last absorbed"}}
	for _, ref := range refs {
		if _, err := pool.Exec(ctx, `insert into inbox (partner_id, message_id, kind, purge_on, state, answer, messages, delivery_id)
			values ($1, $2, 2, '2099-01-01', 1, 1, $3, gen_random_uuid())`, ref.Partner, ref.ID, dedup.PackMessages(messages)); err != nil {
			t.Fatal(err)
		}
		messages[len(messages)-1].Fate = dedup.Absorbed
	}
	toastBlocks := func() (n int) {
		if _, err := pool.Exec(ctx, `select pg_stat_force_next_flush()`); err != nil {
			t.Fatal(err)
		}
		if err := pool.QueryRow(ctx, `
			select toast_blks_hit + toast_blks_read from pg_statio_user_tables where relname = 'inbox'`).Scan(&n); err != nil {
			t.Fatal(err)
		}
		return n
	}

	before := toastBlocks()
	got, err := dedup.Inbox{Pool: pool}.MayHaveAbsorbed(ctx, refs)
	if err != nil || !slices.Equal(got, refs[1:]) {
		t.Errorf("got %v, %v; want %v", got, err, refs[1:])
	}
	if blocks := toastBlocks() - before; blocks == 0 || blocks > len(messages)/10 {
		t.Errorf("read %d TOAST blocks for two batches of %d messages", blocks, len(messages))
	}
}
