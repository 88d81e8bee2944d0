package recovery

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/edigw/edigw/internal/outbound"
	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/restore/detection"
	"github.com/edigw/edigw/internal/store/receiptlog"
)

// Report lists the lost decisions, and the messages that partners have to resend. It omits those that the archive has, that
// have come back in another envelope, or for which an administrator has ended the wait. since is as in detection.Recovery.Report.
func (k *Keeper) Report(ctx context.Context, since *time.Time) (*detection.Report, error) {
	if _, _, err := k.replayOnce(ctx); err != nil {
		return nil, err
	}
	a, err := k.checkArchiveReplayed(ctx)
	if err != nil {
		return nil, err
	}
	r := k.Recovery
	r.HasOutcome = hasOutcome
	restores, err := k.history(ctx)
	if err != nil {
		return nil, err
	}
	if len(restores.Returns) > 0 {
		awaited, err := k.awaited(ctx)
		if err != nil {
			return nil, err
		}
		r.Settled = func(at time.Time, i receiptlog.Interchange) bool {
			wasReplayed := !at.Before(*restores.Since) && !at.After(restores.Returns[0].FoundAt)
			return wasReplayed && !awaited[[3]string{i.Partner, i.MessageID, string(i.SHA256[:])}]
		}
	}
	report, err := r.Report(ctx, since)
	if err != nil {
		return nil, err
	}
	if report.Since != nil {
		if report.Decisions, err = k.Decisions(ctx, *report.Since); err != nil {
			return nil, err
		}
	}
	originals, err := k.unreplayed(ctx, a)
	if err != nil {
		return nil, err
	}
	report.Unreplayed = len(originals)
	report.Originals = originals[:min(len(originals), maxListed)]
	switch {
	case a == nil:
	case a.unreadable != nil:
		report.ArchiveError = a.unreadable.Error()
	case a.failure != nil && len(a.left) == 0:
		report.ArchiveError = a.failure.Error()
	default:
		report.ArchiveEmpty = a.isEmpty() && report.Missing > 0
	}
	return report, k.addRestore(ctx, report)
}

// addRestore adds the periods that no receipt log covers, and the latest restore if it is recent or has left originals. The
// database knows both even if no data directory does.
func (k *Keeper) addRestore(ctx context.Context, report *detection.Report) error {
	coverage, err := k.Coverage(ctx)
	if err != nil {
		return err
	}
	report.Uncovered = coverage.Uncovered
	restored, err := outbound.LastRestore(ctx, k.Pool)
	if err != nil || k.Now().Sub(restored) > resendPeriod && report.Unreplayed == 0 {
		return err
	}
	report.RestoredAt = &restored
	report.Warning, err = k.Warning(ctx)
	return err
}

// unreplayed returns the originals that an attempt, which may be nil, has left, unless they have returned or been given up since.
func (k *Keeper) unreplayed(ctx context.Context, a *attempt) (list []detection.Unreplayed, err error) {
	if a == nil || len(a.left) == 0 {
		return nil, nil
	}
	var keys []message
	for _, l := range a.left {
		keys = append(keys, l.keys...)
	}
	_, missing, err := k.split(ctx, keys)
	if err != nil {
		return nil, err
	}
	absent := map[[3]string]bool{}
	for _, m := range missing {
		absent[m.name()] = true
	}
	awaited, err := k.awaited(ctx)
	if err != nil {
		return nil, err
	}
	closed, err := k.closedSince(ctx, a.RestoredAt)
	for _, l := range a.left {
		if slices.ContainsFunc(l.keys, func(m message) bool {
			return absent[m.name()] && (awaited[m.name()] || !l.awaited && !closed[l.Partner])
		}) {
			list = append(list, l.Unreplayed)
		}
	}
	return list, err
}

// history returns the recent restores and the period that they have removed, without reading the receipt log.
func (k *Keeper) history(ctx context.Context) (*detection.Report, error) {
	return observer(k.Recovery, k.Node()).Report(ctx, nil)
}

// awaited returns the partner, ID and digest of each missing message.
func (k *Keeper) awaited(ctx context.Context) (map[[3]string]bool, error) {
	set := map[[3]string]bool{}
	var m message
	if err := pgrows.Each(ctx, k.Pool, []any{&m.Partner, &m.ID, &m.SHA256}, func() { set[m.name()] = true },
		`select partner_id, message_id, payload_sha256 from recovery_message`); err != nil {
		return nil, fmt.Errorf("list the missing messages: %w", err)
	}
	return set, nil
}
