package recovery

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/outbound"
	"github.com/edigw/edigw/internal/store/outbox"
)

// period is the time that the latest restore has removed, with the progress of its replay. The exported fields are the
// row of the table recovery_replay.
type period struct {
	RestoredAt time.Time
	Since      *time.Time // nil for a new database, which has lost nothing
	Attempted  bool       // a gateway has read the archive once, with all receipt logs that will come
	Resumed    bool       // outbound delivery was resumed after an attempt
	Finished   bool

	automatic   bool // see isAutomatic
	logsAwaited bool // outbound delivery is paused, and a gateway has yet to replay its receipt log
}

// restoreMargin allows for transactions that began before the restore point and committed after it.
const restoreMargin = time.Minute

func wasResumed(pause outbox.Hold, restored time.Time) bool {
	return pause.ConfirmedAt != nil && pause.ConfirmedAt.After(restored)
}

// isAutomatic is false if outbound delivery was resumed without a replay, as by an earlier release. The lost messages may
// then have been resent in other envelopes, or been booked by hand.
func (p *period) isAutomatic(pause outbox.Hold) bool {
	return p.Resumed || !wasResumed(pause, p.RestoredAt)
}

// lostPeriod returns nil unless there is an archive and a restore.
func (k *Keeper) lostPeriod(ctx context.Context) (*period, error) {
	if k.Archive == nil {
		return nil, nil
	}
	restored, err := outbound.LastRestore(ctx, k.Pool)
	if err != nil {
		return nil, err
	}
	if followed, err := k.isFollowed(ctx, restored); !followed {
		return nil, err
	}
	pause, err := outbox.Outgoing{Pool: k.Pool}.Standing(ctx)
	if err != nil {
		return nil, err
	}
	p := &period{}
	err = k.Pool.QueryRow(ctx, `select restored_at, since, attempted, resumed, finished from recovery_replay`).
		Scan(&p.RestoredAt, &p.Since, &p.Attempted, &p.Resumed, &p.Finished)
	if err != nil && !errors.Is(err, pgx.ErrNoRows) {
		return nil, fmt.Errorf("read the state of the archive's replay: %w", err)
	}
	if p.RestoredAt.Before(restored) {
		if err := k.beginPeriod(ctx, p, restored, pause); err != nil {
			return nil, err
		}
		return k.lostPeriod(ctx)
	}
	if p.Since == nil {
		return nil, nil
	}
	p.automatic = p.isAutomatic(pause)
	if p.Finished || wasResumed(pause, restored) {
		return p, nil
	}
	awaited, err := countAwaitedLogs(ctx, k.Recovery)
	if err != nil {
		return nil, err
	}
	p.logsAwaited = awaited > 0
	return p, nil
}

// beginPeriod replaces the period of an earlier restore, and takes over its unfinished replay.
func (k *Keeper) beginPeriod(ctx context.Context, earlier *period, restored time.Time, pause outbox.Hold) error {
	since, err := k.restorePoint(ctx, restored, pause)
	if err != nil {
		return err
	}
	followed, err := k.isFollowed(ctx, earlier.RestoredAt)
	if err != nil {
		return err
	}
	var unfinished *time.Time
	if followed && !earlier.Finished && earlier.isAutomatic(pause) {
		unfinished = earlier.Since
	}
	if _, err := k.Pool.Exec(ctx, `
		insert into recovery_replay as r (restored_at, since) values ($1, least($2::timestamptz, $3::timestamptz))
		on conflict (singleton) do update set restored_at = excluded.restored_at, since = excluded.since,
			attempted = false, resumed = false, finished = false
		where r.restored_at < excluded.restored_at`, restored, since, unfinished); err != nil {
		return fmt.Errorf("record the period that the restore has removed: %w", err)
	}
	return nil
}

// restorePoint returns a time up to which the restored database is complete, or nil if the database is a new one.
func (k *Keeper) restorePoint(ctx context.Context, restored time.Time, pause outbox.Hold) (*time.Time, error) {
	history, err := k.history(ctx)
	if err != nil {
		return nil, err
	}
	paused := restored.Add(-replayTimeout)
	if pause.Since != nil && pause.Since.Before(restored) {
		paused = *pause.Since
	}
	var since *time.Time
	detected := false
	for _, r := range history.Returns {
		if r.FoundAt.Before(paused) {
			break
		}
		detected = true
		if r.BackTo != nil && (since == nil || r.BackTo.Add(-restoreMargin).Before(*since)) {
			since = new(r.BackTo.Add(-restoreMargin))
		}
	}
	if detected {
		return since, nil
	}
	// No data directory has survived. The backup is younger than every original that its catalogue lists.
	listed, err := k.Archive.ListedUntil(ctx, restored)
	return new(listed.Add(-restoreMargin)), err
}

// save records the progress, unless another restore has been detected meanwhile.
func (k *Keeper) save(ctx context.Context, p *period) error {
	if _, err := k.Pool.Exec(ctx, `
		update recovery_replay set attempted = attempted or $2, resumed = resumed or $3, finished = finished or $4
		where restored_at = $1 and ($2 and not attempted or $3 and not resumed or $4 and not finished)`,
		p.RestoredAt, p.Attempted, p.Resumed, p.Finished); err != nil {
		return fmt.Errorf("record the state of the archive's replay: %w", err)
	}
	return nil
}

// continueAfterResume lets the replay go on by itself once outbound delivery has been resumed.
func (k *Keeper) continueAfterResume(ctx context.Context) error {
	p, err := k.lostPeriod(ctx)
	if p == nil || !p.automatic {
		return err
	}
	p.Resumed = true
	return k.save(ctx, p)
}
