package node

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/receiptlog"
)

// Recovery finds acknowledged messages that are missing from a restored database.
type Recovery struct {
	Pool *pgxpool.Pool
	Dir  string           // directory of the receipt log; empty if it is disabled
	Node func() uuid.UUID // returns the ID of this gateway
	Now  func() time.Time
	Own  *receiptlog.Log // this process's log; may be nil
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

	listed int // interchanges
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

	entry *receiptlog.Entry // until it is listed
}

const (
	listedMessages = 1000
	returnsKept    = 90 * 24 * time.Hour // that are reported
	markSlack      = time.Minute         // before the last mark that stood
	lookedAtOnce   = 500                 // keys

	// A report lists so many interchanges, and from then on the first ones of each message.
	listedInterchanges = 20_000
	alwaysListed       = 50
)

// Report finds the messages that were acknowledged since the given time but are now missing from the database. If
// since is nil, the check starts at the earliest point to which the database was restored. Messages that have been
// resent do not count as missing.
func (r Recovery) Report(ctx context.Context, since *time.Time) (*Report, error) {
	rep := &Report{Node: r.Node(), Returns: []Return{}, Others: []Other{}, Partners: []Partner{}, LogOff: r.Dir == ""}
	if err := r.returns(ctx, rep); err != nil {
		return nil, err
	}
	rep.span(since, r.Now())
	if rep.Since == nil || rep.LogOff {
		return rep, nil
	}
	old, err := r.expiry(ctx, rep)
	if err != nil {
		return nil, err
	}
	missing := map[string]*Partner{}
	seen := map[string]bool{} // an answer that was given again is one message
	var batch []*receiptlog.Entry
	keys := 0 // of batch
	look := func() error {
		err := r.look(ctx, batch, old, rep, missing)
		batch, keys = nil, 0
		return err
	}
	var cut receiptlog.Hole // lines that do not name all their interchanges
	begins, err := receiptlog.Read(r.Dir, *rep.Since, *rep.Until, func(e *receiptlog.Entry) error {
		name := e.Partner + "\t" + e.MessageID + "\t" + string(e.SHA256[:])
		if seen[name] {
			return nil
		}
		seen[name] = true
		if e.More > 0 {
			cut.Widen(e.At)
		}
		batch = append(batch, e)
		if keys += len(keysOf(e)); keys < lookedAtOnce {
			return nil
		}
		return look()
	})
	if err == nil {
		err = look()
	}
	if err == nil {
		rep.Holes, err = receiptlog.Holes(r.Dir, r.Own, *rep.Since, *rep.Until)
	}
	if err != nil {
		return nil, fmt.Errorf("read the receipt log: %w", err)
	}
	if cut.Answers > 0 {
		rep.Holes = append(rep.Holes, cut)
	}
	if !begins.IsZero() {
		rep.LogBegins = &begins
	}
	for _, id := range slices.Sorted(maps.Keys(missing)) {
		p := missing[id]
		slices.SortStableFunc(p.Messages, func(a, b Message) int { return a.At.Compare(b.At) })
		p.Text = textFor(p)
		rep.Partners = append(rep.Partners, *p)
	}
	return rep, nil
}

func (r Recovery) returns(ctx context.Context, rep *Report) error {
	rows, err := r.Pool.Query(ctx, `
		select return_id, node_id, found_at, back_to, seen_at from node_return
		where found_at > $1 order by found_at desc limit 100`, r.Now().Add(-returnsKept))
	if err == nil {
		rep.Returns, err = pgx.CollectRows(rows, pgx.RowToStructByPos[Return])
	}
	if err == nil {
		rows, err = r.Pool.Query(ctx, `select node_id, marked_at from node where node_id <> $1 and marked_at > $2 order by marked_at desc limit 100`,
			rep.Node, r.Now().Add(-returnsKept))
	}
	if err == nil {
		rep.Others, err = pgx.CollectRows(rows, pgx.RowToStructByPos[Other])
	}
	if err != nil {
		return fmt.Errorf("read the restore history: %w", err)
	}
	return nil
}

// span is what is to be looked for: from the earliest point it went back to, to when the
// last was found.
func (rep *Report) span(since *time.Time, now time.Time) {
	if since != nil {
		rep.Since, rep.Until = since, &now
		return
	}
	for _, b := range rep.Returns {
		from := time.Unix(0, 0).UTC()
		if b.BackTo != nil {
			from = b.BackTo.Add(-markSlack)
		}
		if rep.Since == nil || from.Before(*rep.Since) {
			rep.Since = &from
		}
		if until := b.FoundAt.Add(markSlack); rep.Until == nil || until.After(*rep.Until) {
			rep.Until = &until
		}
	}
}

// look asks the database for what was acknowledged.
func (r Recovery) look(ctx context.Context, batch []*receiptlog.Entry, old *expiry, rep *Report, missing map[string]*Partner) error {
	rep.Looked += len(batch)
	list, err := absent(ctx, r.Pool, batch)
	if err != nil {
		return err
	}
	for _, m := range list {
		e := m.entry
		m.entry = nil
		m.Interchanges = slices.Clone(slices.DeleteFunc(m.Interchanges, func(i receiptlog.Interchange) bool { return old.expired(e, i) }))
		if len(m.Interchanges) == 0 {
			rep.Expired++
			continue
		}
		rep.Missing++
		p := missing[e.Partner]
		if p == nil {
			p = &Partner{Partner: e.Partner, First: m.At, Last: m.At}
			missing[e.Partner] = p
		}
		if most := max(alwaysListed, listedInterchanges-rep.listed); len(m.Interchanges) > most {
			m.Interchanges, m.More = slices.Clone(m.Interchanges[:most]), len(m.Interchanges)-most
		}
		if p.add(m); p.More == 0 {
			rep.listed += len(m.Interchanges)
		}
	}
	return nil
}

// absent gives what of a batch does not stand.
func absent(ctx context.Context, q dedup.Querier, batch []*receiptlog.Entry) (list []Message, err error) {
	wanted := map[dedup.Ref]bool{}
	for _, e := range batch {
		for _, i := range keysOf(e) {
			wanted[dedup.Ref{Partner: i.Partner, ID: i.MessageID}] = true
		}
	}
	found, err := dedup.Load(ctx, q, slices.SortedFunc(maps.Keys(wanted), dedup.Ref.Compare))
	if err != nil {
		return nil, err
	}
	for _, e := range batch {
		m := Message{At: e.At, Delivery: e.Delivery, MessageID: e.MessageID, SHA256: e.SHA256, Outcome: e.Outcome, entry: e}
		for _, i := range keysOf(e) {
			k := found[dedup.Ref{Partner: i.Partner, ID: i.MessageID}]
			if k != nil && (k.Find(i.SHA256) != nil || k.Imported() != nil) {
				continue
			}
			m.Replaced = m.Replaced || k != nil
			m.Interchanges = append(m.Interchanges, i)
		}
		if len(m.Interchanges) > 0 {
			list = append(list, m)
		}
	}
	return list, nil
}

// keysOf are the keys by which an answer is known: of its interchanges, since they are the
// same under another transport id, and its own where it held none.
func keysOf(e *receiptlog.Entry) []receiptlog.Interchange {
	if len(e.Interchanges) > 0 {
		return e.Interchanges
	}
	return []receiptlog.Interchange{{Partner: e.Partner, MessageID: e.MessageID, SHA256: e.SHA256}}
}

func (p *Partner) add(m Message) {
	p.Missing++
	if m.At.Before(p.First) {
		p.First = m.At
	}
	if m.At.After(p.Last) {
		p.Last = m.At
	}
	if len(p.Messages) == listedMessages {
		p.More++
		return
	}
	p.Messages = append(p.Messages, m)
}

// textFor is what a partner may be sent.
func textFor(p *Partner) string {
	var b strings.Builder
	const form = "2006-01-02 15:04:05"
	fmt.Fprintf(&b, "We had to restore our EDI gateway from a backup. Messages that you sent between %s and %s "+
		"UTC were acknowledged but have been lost.\nPlease resend everything from that period, unchanged and "+
		"with the same references. ", p.First.UTC().Truncate(time.Second).Format(form), p.Last.UTC().Add(time.Second).Truncate(time.Second).Format(form))
	if p.Missing == 1 {
		b.WriteString("We know of 1 lost message.\n")
	} else {
		fmt.Fprintf(&b, "We know of %d lost messages.\n", p.Missing)
	}
	b.WriteString("It is safe to resend other messages too. Messages that we still have are acknowledged as before and are not processed twice.\n")
	for _, m := range p.Messages[:min(len(p.Messages), 100)] {
		ids := []string{}
		for _, i := range m.Interchanges {
			if i.MessageID != m.MessageID {
				ids = append(ids, i.MessageID)
			}
		}
		if n := len(ids) - 5; n > 0 {
			ids = append(ids[:5], fmt.Sprintf("and %d more", n+m.More))
		}
		fmt.Fprintf(&b, "- %s %s\n", m.At.UTC().Format(form), strings.Join(append([]string{m.MessageID}, ids...), ", "))
	}
	if n := p.Missing - min(len(p.Messages), 100); n > 0 {
		fmt.Fprintf(&b, "and %d more.\n", n)
	}
	return b.String()
}
