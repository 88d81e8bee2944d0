//go:build integration

package scenarios_test

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/outbound"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/internal/store/receiptlog"
)

func TestRestoreDoesNotUndoACancellation(t *testing.T) {
	r := newRig(t, "").withBackups()
	m := r.collectOrders("a")
	r.backUp()
	r.must(m, outbound.Cancel)
	r.rollBack()
	if r.drain(); len(r.channel.sent) > 0 || !r.is(m, outbound.Unknown).NeedsAttention {
		t.Errorf("%d messages were sent", len(r.channel.sent))
	}
}

func TestForgottenPartOfAnInterchangeIsListedAsSent(t *testing.T) {
	r := newRig(t, "batch: {max_wait: 1h}").withBackups()
	r.collectOrders("a")
	r.backUp()
	r.collectOrders("b")
	r.drain()
	r.rollBack()
	r.submit("b", x850("0001", "PO-b"), outbound.Held)
	list, _, err := outbound.ListForgotten(t.Context(), r.pool, time.Time{}, 10)
	if r.check(err); len(list) != 1 || list[0].Key != "b" || list[0].SentAt == nil {
		t.Errorf("the forgotten submissions are %+v", list)
	}
}

func TestLossOfACollectedSubmissionIsDetected(t *testing.T) {
	r := newRig(t, "batch: {max_wait: 1h}")
	m := r.collectOrders("a", "b")
	for key, want := range map[string]bool{"a": false, "b": false, "lost": true} {
		missing, err := outbound.AnyMissing(t.Context(), r.pool, []*receiptlog.Submission{{Partner: "acme", Key: key, ID: m.ID}})
		if r.check(err); missing != want {
			t.Errorf("submission %s is missing: %t", key, missing)
		}
	}
}

func TestHoldOfAnInterchangeNamesEveryForgottenMessage(t *testing.T) {
	r := newRig(t, "").withBackups()
	r.backUp()
	r.collectOrders("a", "b")
	r.drain()
	r.rollBack()
	r.configure("batch: {max_wait: 1h}")
	r.Store.Log = nil // the gateway that has the log starts later
	r.collectOrders("c", "a")
	m := r.submit("b", x850("0001", "PO-other"), outbound.Queued)
	r.Store.Log = r
	r.drain()
	reasons := strings.Join(r.is(m, outbound.Held).Hold.Reasons, " ")
	if !strings.Contains(reasons, "PO-a") || !strings.Contains(reasons, "PO-b") {
		t.Errorf("the reasons are %s", reasons)
	}
}

func TestBackupFromAPauseIsTreatedAsARestore(t *testing.T) {
	t.Parallel()
	for name, start := range map[string]func(*rig, outbox.Outgoing) error{
		"dump": func(r *rig, o outbox.Outgoing) error {
			r.exec(`update outgoing set reason = reason`) // rewrites the row, as a restore does
			_, err := o.Look(r.t.Context())
			return err
		},
		"files": func(r *rig, o outbox.Outgoing) error { return o.Hold(r.t.Context(), "--hold-outgoing") },
	} {
		t.Run(name, func(t *testing.T) {
			r, restores := newRig(t, ""), 0
			o := outbox.Outgoing{Pool: r.pool, Restored: func(ctx context.Context, tx pgx.Tx) error {
				restores++
				return outbound.RestoredTx(ctx, tx)
			}}
			r.check(pgx.BeginFunc(t.Context(), r.pool, func(tx pgx.Tx) error { return outbox.HoldTx(t.Context(), tx, "operator", "maintenance") }))
			m := r.collectOrders("a")
			r.check(start(r, o))
			r.is(m, outbound.Unknown)
			_, err := o.Look(t.Context())
			r.check(errors.Join(err, o.Hold(t.Context(), "--hold-outgoing")))
			h, err := o.Standing(t.Context())
			if r.check(err); restores != 1 || !h.Held || h.By != "" {
				t.Errorf("after %d restores, the pause is %+v", restores, h)
			}
		})
	}
}
