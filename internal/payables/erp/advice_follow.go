package erp

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/doc/shipment"
	"github.com/edigw/edigw/internal/projection"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/internal/store/outbox"
)

const adviceCursors projection.Cursors = "erp_advice_cursor"

var adviceEvents = []string{outbox.DocumentCreated, outbox.DocumentSuperseded}

// AdviceFollower is a projection that creates and plans the hand-overs of despatch advices. It follows the event feed, so
// it also sees the advices that a gateway of an earlier release receives. Calls of Pass must not overlap.
type AdviceFollower struct {
	Store *Store // from Store.Advices

	follower projection.Follower
}

// Pass handles one page of events for each partner whose destination takes advices, and one page of due hand-overs.
func (f *AdviceFollower) Pass(ctx context.Context) (more bool, err error) {
	s := f.Store
	list, err := s.Destinations(ctx)
	if err != nil {
		return false, err
	}
	if served := s.sendersTo(slices.DeleteFunc(list, func(d *Destination) bool { return !d.takesAdvices() })...); len(served) > 0 {
		var guard *projection.Guard
		if guard, err = projection.NewGuard(ctx, s.Pool, AdviceJob); err != nil {
			return false, err
		}
		more, err = f.follower.Pass(ctx, guard, adviceEvents, func(id string) bool { return served[id] }, s.followAdvices)
	}
	due, failure := s.Plan(ctx)
	if failure != nil && errors.Is(err, projection.ErrWaiting) {
		err = nil
	}
	return more || due, errors.Join(err, failure)
}

func (s *Store) followAdvices(ctx context.Context, ids []string, attempt *projection.Attempt) (o projection.Outcome, err error) {
	pages, err := adviceCursors.ReadPages(ctx, s.Pool, ids, adviceEvents, outbox.Place{})
	if err != nil {
		return o, err
	}
	attempt.Narrow(pages)
	err = projection.Transact(ctx, s.Pool, func(tx pgx.Tx) error {
		claimed, err := adviceCursors.Claim(ctx, tx, pages, outbox.Place{}, "edigw erp advices", func(id string) string { return id })
		if err != nil {
			return err
		}
		var concerned documents.Refs
		moved := map[string]outbox.Place{}
		for id, page := range pages {
			ours := slices.Contains(claimed, id)
			if !ours || page.More {
				o.Unfinished = append(o.Unfinished, id)
			}
			if !ours || page.Next == page.From && attempt.Retry == nil {
				continue
			}
			moved[id] = page.Next
			o.Advanced = true
			o.More = o.More || page.More
			for _, e := range page.Events {
				var data struct {
					Document uuid.UUID `json:"document_id"`
					Class    string    `json:"class"`
				}
				if err := json.Unmarshal(e.Body, &data); err != nil {
					return fmt.Errorf("read event %s: %w", e.ID, err)
				}
				if data.Class == "" || data.Class == model.ClassDespatch {
					concerned = append(concerned, documents.Ref{Partner: id, ID: data.Document})
				}
			}
		}
		var b pgx.Batch
		if err := s.queueAdvices(ctx, tx, &b, concerned.Distinct()); err != nil {
			return err
		}
		adviceCursors.QueueMove(&b, moved)
		return tx.SendBatch(ctx, &b).Close()
	})
	return o, err
}

// queueAdvices makes the hand-overs of advices due, and creates those that are missing. An advice that is no longer live
// gets one too, because it may have been delivered before a restore.
func (s *Store) queueAdvices(ctx context.Context, tx pgx.Tx, b *pgx.Batch, refs documents.Refs) error {
	list, err := refs.Load(ctx, tx, documents.Columns)
	if err != nil {
		return err
	}
	slices.SortFunc(list, func(a, b documents.Stored) int { return slices.Compare(a.ID[:], b.ID[:]) }) // the lock order
	for _, d := range list {
		if d.Class != model.ClassDespatch || d.Test || d.State != documents.StateLive ||
			d.Document.Revision() == model.RevisionCancel || shipment.IsReturn(d.TypeCode) {
			continue
		}
		p, err := s.partner(d.Partner)
		if err != nil {
			return err
		}
		selected, err := s.adviceSelector(ctx, tx, p, d.ID)
		if err != nil {
			return err
		}
		b.Queue(`update erp_advice set due_at = now() where document_id = $1`, d.ID)
		b.Queue(`
			insert into erp_advice (partner_id, document_id, document_key, destination)
			select $6, $3, $4, name from erp_destination
			where name = (`+destinationFor+`) and settings ->> 'despatch_advices' = 'on' and advices_since <= $5
			on conflict do nothing`, selected, p.Organisation, d.ID, d.Key, d.PostedAt(), p.ID)
	}
	return nil
}

// startAdvices records from when a destination takes advices, and lets the partners that it newly serves skip their earlier
// events. before lists the destinations as they were.
func (s *Store) startAdvices(ctx context.Context, tx pgx.Tx, d *Destination, before []*Destination) error {
	if !d.takesAdvices() {
		return nil
	}
	started := slices.ContainsFunc(before, func(o *Destination) bool { return o.Name == d.Name && o.takesAdvices() })
	if _, err := tx.Exec(ctx, `
		with started as (update erp_destination set advices_since = $2 where name = $1 and not $3)
		insert into erp_advice_cursor (partner_id, xid, event_id, written_xid, marker_id)
		select unnest($4::text[]), pg_snapshot_xmin(pg_current_snapshot()), $5::text::uuid, pg_current_xact_id()::xid,
			restore_marker_id()
		on conflict do nothing`, d.Name, s.Now(), started, slices.Sorted(maps.Keys(s.sendersTo(d))), uuid.Nil.String()); err != nil {
		return fmt.Errorf("start the despatch advices of ERP destination %s: %w", d.Name, err)
	}
	return nil
}
