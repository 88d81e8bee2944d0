package recovery

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/platform/display"
	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/restore/detection"
	"github.com/edigw/edigw/internal/store/outbox"
)

const askAllPartners = "ask all partners to resend the messages of that period; an archive cannot return those that were not yet archived"

// Coverage says for which time the data directories can show that no message is missing.
type Coverage struct {
	Checked   time.Time // the latest checkpoint of any gateway; zero if none has run
	Uncovered string    // describes the unlogged periods of restores and of new data directories, or is empty
	// Item is the ID of the queue item about new data directories, or "". Once it is dismissed, Uncovered omits its period.
	Item string
}

// observer returns a view of the database as the given gateway, without a receipt log.
func observer(r detection.Recovery, gateway uuid.UUID) detection.Recovery {
	return detection.Recovery{Pool: r.Pool, Now: r.Now, Node: func() uuid.UUID { return gateway }}
}

// Coverage reads only the database and changes nothing, so it needs only Pool, Now and Node, which may return uuid.Nil.
func (k *Keeper) Coverage(ctx context.Context) (c Coverage, err error) {
	gateways, restore, err := k.gatewaysAndRestoreGap(ctx)
	if err != nil || len(gateways) == 0 {
		return c, err
	}
	c.Checked = gateways[0].MarkedAt
	if restore == nil {
		if restore, err = k.undismissedGap(ctx); err != nil {
			return c, err
		}
	}
	var sentences []string
	if restore != nil {
		remedy := "Unless you have done so, " + askAllPartners
		if restore.awaited {
			remedy = "Start every gateway with its data directory, or " + askAllPartners
		}
		sentences = append(sentences, restore.cannotTell(), remedy)
	}
	g, err := k.gapAfter(ctx, restore, gateways)
	if err != nil {
		return c, err
	}
	if g != nil {
		item := g.unwitnessed().ItemID()
		dismissed, err := k.isDismissed(ctx, g.unwitnessed())
		if err != nil {
			return c, err
		}
		c.Item = item
		if !dismissed {
			sentences = append(sentences, g.cannotTell(), "A new data directory replaced all earlier ones. If the database was restored "+
				"in that period, restart a gateway with --hold-outgoing, and run `edigw database recovery show`",
				"Otherwise run `edigw queue dismiss "+item+"`, a minute or more after that period")
		}
	}
	c.Uncovered = strings.Join(sentences, ". ")
	return c, nil
}

// undismissedGap returns the unlogged period of a restore of any age while the work queue has its item, or nil.
func (k *Keeper) undismissedGap(ctx context.Context) (*gap, error) {
	losses, err := k.lossesOfRestores(ctx)
	if err != nil || len(losses) == 0 || losses[0].Partner != "" { // it sorts first
		return nil, err
	}
	if dismissed, err := k.isDismissed(ctx, losses[0]); err != nil || dismissed {
		return nil, err
	}
	return k.recordedGap(ctx, losses[0].RestoredAt.Add(-resendPeriod))
}

// gatewaysAndRestoreGap returns all gateways, with the latest checkpoint first, and the gap of the recent restores or nil.
func (k *Keeper) gatewaysAndRestoreGap(ctx context.Context) ([]detection.Other, *gap, error) {
	all, err := observer(k.Recovery, uuid.Nil).Report(ctx, nil)
	if err != nil || len(all.Others) == 0 {
		return nil, nil, err
	}
	g, err := k.gapOfRestores(ctx, all, k.Now().Add(-resendPeriod))
	if err != nil {
		return nil, nil, err
	}
	gateways, err := k.allGateways(ctx)
	return gateways, g, err
}

// allGateways returns the gateways with the latest checkpoint first. Unlike a report, it has those that stopped long ago, because
// a gap begins at their last checkpoint.
func (k *Keeper) allGateways(ctx context.Context) ([]detection.Other, error) {
	list, err := pgrows.All(ctx, k.Pool, pgx.RowToStructByPos[detection.Other],
		`select node_id, marked_at from node order by marked_at desc`)
	if err != nil {
		return nil, fmt.Errorf("list the gateways: %w", err)
	}
	return list, nil
}

// gapAfter returns the gap that new data directories have left after that of the restores. Both may be nil.
func (k *Keeper) gapAfter(ctx context.Context, restore *gap, gateways []detection.Other) (*gap, error) {
	if restore != nil {
		// A new directory logs a heartbeat before it registers.
		return gapOfNewGateways(gateways, restore.until.Add(restoreMargin)), nil
	}
	earliest, err := k.earliestListed(ctx)
	if err != nil {
		return nil, err
	}
	// The gap of an older restore has had an item of its own.
	if err := k.Pool.QueryRow(ctx, `select greatest($1, max(until) + $2::interval) from recovery_gap`,
		earliest, restoreMargin).Scan(&earliest); err != nil {
		return nil, fmt.Errorf("read the end of the periods that no receipt log covers: %w", err)
	}
	return gapOfNewGateways(gateways, earliest), nil
}

func (g *gap) unwitnessed() Loss {
	return Loss{Since: g.from, RestoredAt: g.until, Unwitnessed: true}
}

func (g *gap) cannotTell() string {
	return fmt.Sprintf("No receipt log covers the period from %s to %s, so edigw cannot tell whether messages are missing",
		display.Time(g.from), display.Time(g.until))
}

// gapOfRestores returns the gap of the restore in progress, or else spans the recorded gaps of the restores since earliest.
func (k *Keeper) gapOfRestores(ctx context.Context, all *detection.Report, earliest time.Time) (*gap, error) {
	pause, err := outbox.Outgoing{Pool: k.Pool}.Standing(ctx)
	if err != nil {
		return nil, err
	}
	if pause.Held && pause.Since == nil { // a copy on which no gateway has started
		return &gap{from: all.Others[0].MarkedAt, until: k.Now(), awaited: true}, nil
	}
	awaited := 0
	if len(all.Returns) > 0 {
		if awaited, err = countAwaitedLogs(ctx, observer(k.Recovery, all.Returns[0].Node)); err != nil {
			return nil, err
		}
	}
	if g, err := k.gapOfOthers(ctx, awaited); g != nil || err != nil {
		return g, err
	}
	return k.recordedGap(ctx, earliest)
}

// recordedGap spans the recorded gaps of the restores since earliest, or returns nil.
func (k *Keeper) recordedGap(ctx context.Context, earliest time.Time) (*gap, error) {
	var from, until *time.Time
	if err := k.Pool.QueryRow(ctx, `select min(since), max(until) from recovery_gap where restored_at > $1`,
		earliest).Scan(&from, &until); err != nil {
		return nil, fmt.Errorf("read the periods that no receipt log covers: %w", err)
	}
	if from == nil {
		return nil, nil
	}
	return &gap{from: *from, until: *until}, nil
}
