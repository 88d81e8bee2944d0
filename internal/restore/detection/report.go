package detection

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/outbound"
	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/store/receiptlog"
	"github.com/edigw/edigw/internal/store/stagekey"
)

// Recovery finds acknowledged messages that are missing from a restored database.
type Recovery struct {
	Pool *pgxpool.Pool
	Dir  string           // directory of the receipt log; empty if it is disabled
	Node func() uuid.UUID // returns the ID of this gateway
	Now  func() time.Time
	Own  *receiptlog.Log // this process's log; may be nil

	// Settled, if not nil, reports whether an interchange that was acknowledged at a time need not be resent although it is missing.
	Settled func(at time.Time, i receiptlog.Interchange) bool
	// HasOutcome, if not nil, reports whether a stored variant has the outcome that was acknowledged. If not, it is missing.
	HasOutcome func(v *dedup.Variant, outcome string) bool
}

// Report lists the messages that were acknowledged by the gateways sharing one data directory, but are missing from
// the database.
type Report struct {
	Node    uuid.UUID `json:"node_id"`
	Returns []Return  `json:"returns"` // restores in the last 90 days, newest first
	Others  []Other   `json:"other_nodes"`
	// Since and Until bound the interval that was checked. They are nil if nothing was checked.
	Since *time.Time `json:"since,omitempty"`
	Until *time.Time `json:"until,omitempty"`
	// LogBegins is the start of the receipt log. Acknowledgements sent before that time cannot be checked.
	LogBegins *time.Time `json:"log_begins,omitempty"`
	LogOff    bool       `json:"log_off,omitempty"`
	// Holes are the intervals for which the log is incomplete.
	Holes []receiptlog.Hole `json:"holes,omitempty"`

	Looked   int       `json:"looked"`            // acknowledged messages checked
	Missing  int       `json:"missing"`           // checked messages that are missing
	Expired  int       `json:"expired,omitempty"` // messages purged after their dedup_window; not counted as missing
	Partners []Partner `json:"partners"`

	// Forgotten counts the outbound submissions that restores have removed, as far as any gateway's receipt log has
	// shown them. Submissions lists at most 20,000.
	Forgotten   int                  `json:"forgotten"`
	Submissions []outbound.Forgotten `json:"forgotten_submissions"`

	// Decisions lists the latest 20,000 decisions that restores have removed, from the receipt logs of all gateways.
	Decisions []Decision `json:"decisions,omitempty"`

	// RestoredAt is when the latest restore was detected, even if no data directory has a record of it. After 30 days, it is
	// set only while originals are unreplayed.
	RestoredAt *time.Time `json:"restored_at,omitempty"`
	Warning    string     `json:"warning,omitempty"` // about receipt logs that are missing while outbound delivery is paused
	// Uncovered describes the periods that no receipt log covers. Missing does not count their messages.
	Uncovered string `json:"uncovered,omitempty"`

	ArchiveError string `json:"archive_error,omitempty"` // why the archive cannot be replayed
	ArchiveEmpty bool   `json:"archive_empty,omitempty"` // messages are missing, and it has no original from their time
	// Unreplayed counts the archived originals that the database lacks. Originals lists at most 20,000.
	Unreplayed int          `json:"unreplayed,omitempty"`
	Originals  []Unreplayed `json:"unreplayed_originals,omitempty"`

	listed    int             // number of interchanges listed so far
	lostTests map[string]bool // partners whose messages of the testing stage are missing
}

// Return records one restore of the database.
type Return struct {
	ID      uuid.UUID  `json:"return_id"`
	Node    uuid.UUID  `json:"node_id"`
	FoundAt time.Time  `json:"found_at"`
	BackTo  *time.Time `json:"back_to,omitempty"` // latest checkpoint found in the database, if any
	SeenAt  *time.Time `json:"seen_at,omitempty"` // latest checkpoint in the data directory, if any
}

// Other is another gateway on the same database, with its own receipt log.
type Other struct {
	Node     uuid.UUID `json:"node_id"`
	MarkedAt time.Time `json:"marked_at"`
}

// Partner lists the missing messages of one partner.
type Partner struct {
	Partner  string    `json:"partner"`
	Missing  int       `json:"missing"`
	First    time.Time `json:"first_at"`
	Last     time.Time `json:"last_at"`
	Messages []Message `json:"messages"`
	More     int       `json:"more,omitempty"` // number of messages not listed
	Text     string    `json:"text"`           // text to send to the partner to request a resend
}

// Message is an acknowledged message that is missing from the database.
type Message struct {
	At           time.Time                `json:"at"`
	Delivery     uuid.UUID                `json:"delivery_id"`
	MessageID    string                   `json:"message_id"`
	SHA256       receiptlog.Digest        `json:"payload_sha256"`
	Outcome      string                   `json:"outcome"`
	Interchanges []receiptlog.Interchange `json:"interchanges,omitempty"` // the missing interchanges
	More         int                      `json:"more,omitempty"`         // number of missing interchanges not listed
	Replaced     bool                     `json:"replaced,omitempty"`     // one of the message's IDs is now stored with different content

	entry *receiptlog.Entry // set by findMissing, and cleared when the message is added to a report
}

const (
	historyPeriod   = 90 * 24 * time.Hour // how long restores and other gateways are reported
	checkpointSlack = time.Minute         // the margin at both ends of a lost period
	lookupBatch     = 500                 // keys per query

	maxListedSubmissions = 20_000
	maxListedMessages    = 1000 // for each partner
	// Once a report lists maxListedInterchanges, it lists only minListedPerMessage of each further message.
	maxListedInterchanges = 20_000
	minListedPerMessage   = 50
)

// Report finds the messages that were acknowledged since the given time but are now missing from the database. If
// since is nil, the check starts at the earliest point to which the database was restored. Messages that have been
// resent do not count as missing.
func (r Recovery) Report(ctx context.Context, since *time.Time) (*Report, error) {
	rep := &Report{Node: r.Node(), Returns: []Return{}, Others: []Other{}, Partners: []Partner{},
		Submissions: []outbound.Forgotten{}, LogOff: r.Dir == "", lostTests: map[string]bool{}}
	if err := r.readHistory(ctx, rep); err != nil {
		return nil, err
	}
	rep.setInterval(since, r.Now())
	if rep.Since == nil {
		return rep, nil
	}
	forgotten, total, err := outbound.ListForgotten(ctx, r.Pool, *rep.Since, maxListedSubmissions)
	if err != nil {
		return nil, err
	}
	if rep.Submissions, rep.Forgotten = append(rep.Submissions, forgotten...), total; rep.LogOff {
		return rep, nil
	}
	filter, err := r.newExpiryFilter(ctx, rep)
	if err != nil {
		return nil, err
	}
	missing := map[string]*Partner{}
	seen := map[string]bool{} // a repeated acknowledgement counts once
	var batch []*receiptlog.Entry
	keys := 0 // number of keys in batch
	flush := func() error {
		err := r.checkBatch(ctx, batch, filter, rep, missing)
		batch, keys = nil, 0
		return err
	}
	var truncated receiptlog.Hole // entries that do not list all their interchanges
	begins, err := receiptlog.Read(r.Dir, *rep.Since, *rep.Until, func(e *receiptlog.Entry) error {
		name := e.Partner + "\t" + e.MessageID + "\t" + string(e.SHA256[:])
		if seen[name] {
			return nil
		}
		seen[name] = true
		if e.More > 0 {
			truncated.Widen(e.At)
		}
		batch = append(batch, e)
		if keys += len(keysOf(e)); keys < lookupBatch {
			return nil
		}
		return flush()
	})
	if err == nil {
		err = flush()
	}
	if err == nil {
		begins, err = r.logBegins(begins)
	}
	if err == nil {
		rep.Holes, err = receiptlog.Holes(r.Dir, r.Own, *rep.Since, *rep.Until)
	}
	if err != nil {
		return nil, fmt.Errorf("read the receipt log: %w", err)
	}
	if truncated.Answers > 0 {
		rep.Holes = append(rep.Holes, truncated)
	}
	if !begins.IsZero() {
		rep.LogBegins = &begins
	}
	for _, id := range slices.Sorted(maps.Keys(missing)) {
		p := missing[id]
		slices.SortStableFunc(p.Messages, func(a, b Message) int { return a.At.Compare(b.At) })
		sendsFiles, err := r.sendsFiles(ctx, p)
		if err != nil {
			return nil, err
		}
		p.Text = resendRequest(p, rep.lostTests[id], sendsFiles)
		rep.Partners = append(rep.Partners, *p)
	}
	return rep, nil
}

// readHistory adds the recent restores and the other gateways to the report.
func (r Recovery) readHistory(ctx context.Context, rep *Report) (err error) {
	since := r.Now().Add(-historyPeriod)
	rep.Returns, err = pgrows.All(ctx, r.Pool, pgx.RowToStructByPos[Return], `
		select return_id, node_id, found_at, back_to, seen_at from node_return
		where found_at > $1 order by found_at desc limit 100`, since)
	if err == nil {
		rep.Others, err = pgrows.All(ctx, r.Pool, pgx.RowToStructByPos[Other], `
			select node_id, marked_at from node
			where node_id <> $1 and marked_at > $2 order by marked_at desc limit 100`, rep.Node, since)
	}
	if err != nil {
		return fmt.Errorf("read the restore history: %w", err)
	}
	return nil
}

// setInterval sets the interval to check. By default it runs from the earliest point to which the database was restored
// until the latest restore was detected.
func (rep *Report) setInterval(since *time.Time, now time.Time) {
	if since != nil {
		rep.Since, rep.Until = since, &now
		return
	}
	for _, b := range rep.Returns {
		from := time.Unix(0, 0).UTC()
		if b.BackTo != nil {
			from = b.BackTo.Add(-checkpointSlack)
		}
		if rep.Since == nil || from.Before(*rep.Since) {
			rep.Since = &from
		}
		if until := b.FoundAt.Add(checkpointSlack); rep.Until == nil || until.After(*rep.Until) {
			rep.Until = &until
		}
	}
}

// checkBatch looks up a batch of acknowledged messages, and adds those that are missing to the report.
func (r Recovery) checkBatch(ctx context.Context, batch []*receiptlog.Entry, filter *expiryFilter, rep *Report, missing map[string]*Partner) error {
	rep.Looked += len(batch)
	list, err := findMissing(ctx, r.Pool, batch, r.HasOutcome)
	if err != nil {
		return err
	}
	for _, m := range list {
		e := m.entry
		m.entry = nil
		// A lost test is not requested again, because after going live it would be posted.
		if slices.ContainsFunc(m.Interchanges, isTest) {
			rep.lostTests[e.Partner] = true
			if m.Interchanges = slices.DeleteFunc(m.Interchanges, isTest); len(m.Interchanges) == 0 {
				continue
			}
		}
		m.Interchanges = slices.Clone(slices.DeleteFunc(m.Interchanges, func(i receiptlog.Interchange) bool { return filter.expired(e, i) }))
		if len(m.Interchanges) == 0 {
			rep.Expired++
			continue
		}
		if r.Settled != nil && len(e.Interchanges) > 0 {
			m.Interchanges = slices.DeleteFunc(m.Interchanges, func(i receiptlog.Interchange) bool { return r.Settled(e.At, i) })
			if len(m.Interchanges) == 0 {
				continue
			}
		}
		rep.Missing++
		p := missing[e.Partner]
		if p == nil {
			p = &Partner{Partner: e.Partner, First: m.At, Last: m.At}
			missing[e.Partner] = p
		}
		if limit := max(minListedPerMessage, maxListedInterchanges-rep.listed); len(m.Interchanges) > limit {
			m.Interchanges, m.More = slices.Clone(m.Interchanges[:limit]), len(m.Interchanges)-limit
		}
		if p.add(m); p.More == 0 {
			rep.listed += len(m.Interchanges)
		}
	}
	return nil
}

func isTest(i receiptlog.Interchange) bool { return stagekey.Is(i.MessageID) }

func (p *Partner) add(m Message) {
	p.Missing++
	if m.At.Before(p.First) {
		p.First = m.At
	}
	if m.At.After(p.Last) {
		p.Last = m.At
	}
	if len(p.Messages) == maxListedMessages {
		p.More++
		return
	}
	p.Messages = append(p.Messages, m)
}
