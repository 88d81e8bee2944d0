package refusals

import (
	"bytes"
	"context"
	"crypto/sha256"
	"fmt"
	"slices"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/platform/pgrows"
	"github.com/edigw/edigw/journal"
)

// StartBytes is the length of the start of a payload that tells it from others. It includes the envelope's control reference.
const StartBytes = 4 << 10

// RetryWindow is how soon a client repeats a request by itself.
const RetryWindow = time.Minute

// Start is what has arrived of the payload of a refused HTTP request.
type Start struct {
	Length      int64  // of the whole payload; -1 if it is not known
	StartLength int    // of the part that was read
	StartSHA256 []byte // of that part; nil for another transport
}

// StartOf describes a payload of a length, or of -1, that begins with some bytes.
func StartOf(length int64, start []byte) Start {
	sum := sha256.Sum256(start)
	return Start{Length: length, StartLength: len(start), StartSHA256: sum[:]}
}

// identifies reports whether a payload with the same length and start is the same.
func (s Start) identifies() bool {
	return s.Length > 0 && (s.StartLength >= StartBytes || 2*int64(s.StartLength) >= s.Length)
}

// The reasons for which a client repeats a request by itself. After a challenge, it adds its credentials (RFC 9110 §11.6.1).
var (
	challenges = []string{"no-credentials", "token-needed"}
	delays     = []string{"busy", "crowded", "spool-share", "memory", "rate-exceeded", "incomplete-body", "request-timeout"}
)

// InvitesRetry reports whether the sender is likely to succeed with a retry, without a repair on either side.
func (r *Refusal) InvitesRetry() bool {
	return slices.Contains(challenges, r.Reason) || slices.Contains(delays, r.Reason)
}

// delivery is a later delivery that may repeat a refused request.
type delivery struct {
	ID       uuid.UUID
	Received time.Time
	Length   int64
	Remote   string
	Payload  *uuid.UUID // nil for a duplicate

	start   []byte         // nil unless the payload is stored
	digests map[int][]byte // of its first bytes, by their number
}

func (d *delivery) beginsLike(s Start) bool {
	if d.start == nil || len(d.start) < s.StartLength {
		return false
	}
	if d.digests[s.StartLength] == nil {
		d.digests[s.StartLength] = StartOf(d.Length, d.start[:s.StartLength]).StartSHA256
	}
	return bytes.Equal(d.digests[s.StartLength], s.StartSHA256)
}

// hasContentOf reports whether the payloads have the same length, and enough of the same bytes.
func (d *delivery) hasContentOf(r *Stored) bool {
	return r.identifies() && d.Length == r.Length && d.beginsLike(r.Start)
}

// isRetryOf reports whether d is the client's own retry of a request of which too little is known for hasContentOf.
func (d *delivery) isRetryOf(r *Stored) bool {
	prompt := d.Remote == r.Remote && d.Received.Sub(r.Last) < RetryWindow
	switch challenged := slices.Contains(challenges, r.Reason); {
	case !prompt, r.Digests != nil, r.Length >= 0 && r.Length != d.Length:
		return false
	case challenged:
		return d.start == nil || d.beginsLike(r.Start)
	}
	return r.InvitesRetry() && r.StartLength >= StartBytes && d.beginsLike(r.Start)
}

// One search compares up to maxPages pages of each partner's deliveries, and the next continues from there.
const (
	deliveriesPerPage = 200
	maxPages          = 10
)

// FindRepeats sets Arrived in the refusals that a later delivery repeats, judging by their Start. With save, it stores the
// result, so that later calls read only newer deliveries. list is ordered oldest first.
func (s Store) FindRepeats(ctx context.Context, list []*Stored, now time.Time, save bool) error {
	byPartner := map[string][]*Stored{}
	for _, r := range list {
		if !r.Arrived && r.StartSHA256 != nil {
			byPartner[r.Partner] = append(byPartner[r.Partner], r)
		}
	}
	var changed []*Stored
	for partner, open := range byPartner {
		before := make([]time.Time, len(open))
		for i, r := range open {
			before[i] = r.ComparedUntil
		}
		if err := s.compare(ctx, partner, open, now); err != nil {
			return fmt.Errorf("look for repeats of the refused requests of partner %s: %w", partner, err)
		}
		anyArrived := slices.ContainsFunc(open, func(r *Stored) bool { return r.Arrived })
		for i, r := range open {
			if progress := r.ComparedUntil.Sub(before[i]); r.Arrived || progress > RetryWindow || anyArrived && progress > 0 {
				changed = append(changed, r)
			}
		}
	}
	if !save || changed == nil {
		return nil
	}
	return s.saveComparison(ctx, changed)
}

// compare compares the refusals of one partner with its deliveries, and advances their ComparedUntil.
func (s Store) compare(ctx context.Context, partner string, open []*Stored, now time.Time) error {
	after := idAt(slices.MinFunc(open, func(a, b *Stored) int { return a.ComparedUntil.Compare(b.ComparedUntil) }).ComparedUntil)
	reached := now
	for page := 1; ; page++ {
		deliveries, err := s.deliveriesAfter(ctx, partner, after, open)
		if err != nil {
			return err
		}
		for _, d := range deliveries {
			d.endRefusals(open)
		}
		if len(deliveries) < deliveriesPerPage {
			break
		}
		last := deliveries[len(deliveries)-1]
		if after = last.ID; page == maxPages {
			reached = last.Received
			break
		}
	}
	for _, r := range open {
		processing := time.Minute + time.Duration(max(r.Length, 0)>>20)*time.Second // until a delivery is visible
		r.advance(slices.MinFunc([]time.Time{reached, now.Add(-processing)}, time.Time.Compare))
	}
	return nil
}

// endRefusals ends the refusals that have the content of d. If there is none, d may be the retry of one, the latest.
func (d *delivery) endRefusals(open []*Stored) {
	var retried []*Stored
	explained := false
	for _, r := range open {
		switch {
		case !d.Received.After(r.ComparedUntil):
		case d.hasContentOf(r):
			r.Arrived = true
			explained = true
		case !r.Arrived && d.isRetryOf(r):
			retried = append(retried, r)
		}
	}
	for i, r := range retried {
		r.Arrived = !explained && i == len(retried)-1
		r.advance(d.Received) // so that a later search does not pair d with another
	}
}

func (r *Stored) advance(to time.Time) {
	if to.After(r.ComparedUntil) {
		r.ComparedUntil = to
	}
}

// idAt returns the lowest delivery ID of a time (RFC 9562 §5.7).
func idAt(t time.Time) (id uuid.UUID) {
	for i := range 6 {
		id[i] = byte(t.UnixMilli() >> (40 - 8*i))
	}
	return id
}

// deliveriesAfter returns a page of the HTTP deliveries that can repeat one of the refusals, oldest first. A delivery that a
// pause has postponed in part has not arrived.
func (s Store) deliveriesAfter(ctx context.Context, partner string, after uuid.UUID, open []*Stored) ([]*delivery, error) {
	var lengths []int64
	var anyLengthUntil time.Time
	longestStart := 1
	for _, r := range open {
		lengths = append(lengths, r.Length)
		longestStart = max(longestStart, r.StartLength)
		if until := r.Last.Add(RetryWindow); r.Length < 0 && until.After(anyLengthUntil) {
			anyLengthUntil = until
		}
	}
	list, err := pgrows.All(ctx, s.Pool, pgx.RowToAddrOfStructByPos[delivery], `
		select distinct on (delivery_id) delivery_id, received_at, bytes, coalesce(remote, ''), payload_id
		from delivery
		where partner_id = $1 and delivery_id > $2 and transport = 'http' and verdict <> 'refused' and status <> 503
			and (bytes = any($3) or received_at < $4)
		order by delivery_id, payload_id limit $5`, partner, after, lengths, anyLengthUntil, deliveriesPerPage)
	if err != nil {
		return nil, err
	}
	var stored []*delivery
	var spans []journal.Span
	for _, d := range list {
		if d.Payload != nil {
			stored = append(stored, d)
			spans = append(spans, journal.Span{Partner: partner, Payload: *d.Payload, Length: min(d.Length, int64(longestStart))})
		}
	}
	if spans == nil {
		return list, nil
	}
	starts, err := journal.Reader{Pool: s.Pool}.Spans(ctx, spans)
	for i, start := range starts {
		stored[i].start = start
		stored[i].digests = map[int][]byte{}
	}
	return list, err
}

func (s Store) saveComparison(ctx context.Context, list []*Stored) error {
	var partners []string
	var ids [][]byte
	var times []time.Time
	var repeated []bool
	for _, r := range list {
		partners = append(partners, r.Partner)
		ids = append(ids, r.ID)
		times = append(times, r.ComparedUntil)
		repeated = append(repeated, r.Arrived)
	}
	if _, err := s.Pool.Exec(ctx, `
		update refusal r set compared_until = greatest(r.compared_until, k.until), repeated = r.repeated or k.repeated
		from (
			select k.* from unnest($1::text[], $2::bytea[], $3::timestamptz[], $4::bool[]) as k (partner, id, until, repeated)
			join refusal on partner_id = k.partner collate "C" and refusal_id = k.id
			for update of refusal skip locked) as k
		where r.partner_id = k.partner collate "C" and r.refusal_id = k.id`, partners, ids, times, repeated); err != nil {
		return fmt.Errorf("store the repeats of refused requests: %w", err)
	}
	return nil
}
