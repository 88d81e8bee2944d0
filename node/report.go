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

// Recovery finds what was acknowledged and does not stand in a database that went back.
type Recovery struct {
	Pool *pgxpool.Pool
	Dir  string           // of the log of receipts; "" where it is switched off
	Node func() uuid.UUID // which gateway this is
	Now  func() time.Time
	Own  *receiptlog.Log // of this process; may be nil
}

// Report is what was acknowledged by the gateways of one data folder and does not stand.
type Report struct {
	Node    uuid.UUID `json:"node_id"`
	Returns []Return  `json:"returns"` // of the last 90 days, the latest first
	Others  []Other   `json:"other_nodes"`
	// Since and Until bound what was looked for; left out where nothing was.
	Since *time.Time `json:"since,omitempty"`
	Until *time.Time `json:"until,omitempty"`
	// LogBegins: what was acknowledged before that is not known.
	LogBegins *time.Time `json:"log_begins,omitempty"`
	LogOff    bool       `json:"log_off,omitempty"`
	// Holes: what was acknowledged in them is not all known.
	Holes []receiptlog.Hole `json:"holes,omitempty"`

	Looked   int       `json:"looked"`            // acknowledged messages
	Missing  int       `json:"missing"`           // of them
	Expired  int       `json:"expired,omitempty"` // of them: gone with their dedup_window, and not missing
	Partners []Partner `json:"partners"`

	listed int // interchanges
}

// Return is one time that the database went back.
type Return struct {
	ID      uuid.UUID  `json:"return_id"`
	Node    uuid.UUID  `json:"node_id"`
	FoundAt time.Time  `json:"found_at"`
	BackTo  *time.Time `json:"back_to,omitempty"` // the last mark that stood; nil: none did
	SeenAt  *time.Time `json:"seen_at,omitempty"` // the last mark outside; nil: the gateway had none
}

// Other is another gateway of the database, which has a log of its own.
type Other struct {
	Node     uuid.UUID `json:"node_id"`
	MarkedAt time.Time `json:"marked_at"`
}

// Partner is what is missing of one.
type Partner struct {
	Partner  string    `json:"partner"`
	Missing  int       `json:"missing"`
	First    time.Time `json:"first_at"`
	Last     time.Time `json:"last_at"`
	Messages []Message `json:"messages"`
	More     int       `json:"more,omitempty"` // messages that are not listed
	Text     string    `json:"text"`           // for the partner
}

// Message is an acknowledged message that does not stand.
type Message struct {
	At           time.Time                `json:"at"`
	Delivery     uuid.UUID                `json:"delivery_id"`
	MessageID    string                   `json:"message_id"`
	SHA256       receiptlog.Digest        `json:"payload_sha256"`
	Outcome      string                   `json:"outcome"`
	Interchanges []receiptlog.Interchange `json:"interchanges,omitempty"` // that are missing
	More         int                      `json:"more,omitempty"`         // that are missing and not listed
	Replaced     bool                     `json:"replaced,omitempty"`     // other content stands under an id of it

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

// Report looks for what was acknowledged since a time, or since the points to which the
// database went back, and does not stand in it now: what came again does.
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
		return nil, fmt.Errorf("read the log of receipts: %w", err)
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
		return fmt.Errorf("when the database went back: %w", err)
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
	fmt.Fprintf(&b, "We had to restore our EDI gateway from a backup. What you sent between %s and %s UTC and we acknowledged is not with us any more.\n"+
		"Please send again, unchanged and under the same references, what you sent in that time: ", p.First.UTC().Truncate(time.Second).Format(form), p.Last.UTC().Add(time.Second).Truncate(time.Second).Format(form))
	if p.Missing == 1 {
		b.WriteString("1 message that we know of.\n")
	} else {
		fmt.Fprintf(&b, "%d messages that we know of.\n", p.Missing)
	}
	b.WriteString("You may send more than that: what we have is acknowledged as before, and not processed twice.\n")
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
