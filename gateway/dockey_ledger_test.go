package gateway_test

import (
	"cmp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/doc/posting"
	"github.com/edigw/edigw/internal/doc/posting/postingtest"
	"github.com/edigw/edigw/internal/format/codec"
	"github.com/edigw/edigw/internal/format/formats"
	"github.com/edigw/edigw/internal/format/mapping"
	"github.com/edigw/edigw/internal/format/readers"
)

// receiver is the subject of a rule test. The plain tier uses a ledger, which calls posting.Decide directly. The
// integration tier runs the same cases through a rig, which must also find the candidates and store the result.
type receiver interface {
	keyOutcome(partner, payload string) string
	formatOutcome(payload string) string
	decide(gateway.Choice) *gateway.Ruling
	review() dedup.Review
	alertCount() int
	live(number string) int
	liveDocuments() string
	liveLines() int
}

func (r *rig) alertCount() int { return r.count(`select count(*) from drift_alert`) }

func (r *rig) liveLines() int {
	return r.count(`select sum(line_count) from document where superseded_by is null`)
}

// ledger reads payloads and applies the posting rules to them in memory, with the partner settings of a rig.
type ledger struct {
	postingtest.Ledger
	t         *testing.T
	now       time.Time
	documents map[uuid.UUID]*model.Document
	held      []postingtest.Outcome
}

func newLedger(t *testing.T) *ledger {
	now := time.Date(2026, 11, 29, 12, 0, 0, 0, time.UTC)
	return &ledger{t: t, now: now, documents: map[uuid.UUID]*model.Document{}}
}

// newMeaningLedger returns a ledger with the clock of newMeaningRig.
func newMeaningLedger(t *testing.T) *ledger {
	l := newLedger(t)
	l.now = time.Date(2027, 1, 5, 0, 0, 0, 0, time.UTC)
	return l
}

// receive decides every message of a payload, and returns the last outcome.
func (l *ledger) receive(partner, text string) (last postingtest.Outcome) {
	l.t.Helper()
	all := formats.All(nil)
	for text != "" {
		n := slices.IndexFunc(all, func(f codec.Format) bool { return f.Leads([]byte(text)) })
		if n < 0 {
			l.t.Fatalf("unknown format: %s", text)
		}
		payload := edi.Bytes([]byte(text))
		ic, err := all[n].Split(payload, 0, codec.Reading{})
		if err != nil {
			l.t.Fatal(err)
		}
		err = all[n].Scan(payload, ic, codec.Reading{}, func(i int, b *edi.Body) error {
			d, findings := readers.Map(ic, i, b, &mapping.Reading{})
			if d == nil || edi.Worst(findings) >= edi.SeverityError {
				l.t.Fatalf("message %d is rejected: %v", i+1, findings)
			}
			last = l.Receive(l.message(partner, ic, i, d))
			l.documents[last.ID] = d
			if last.Action == posting.Hold {
				l.held = append(l.held, last)
			}
			return nil
		})
		if err != nil {
			l.t.Fatal(err)
		}
		text = strings.TrimSpace(text[ic.Offset+ic.Length:])
	}
	return last
}

// message adds the facts of the envelope to d, the document of message i.
func (l *ledger) message(partner string, ic *edi.Interchange, i int, d *model.Document) postingtest.Message {
	m := postingtest.From(partner, d)
	m.Stamp = model.Stamp(ic, i)
	m.Facts.Sender = dedup.SenderOf(dedup.InterchangeKey(ic, dedup.Shape{}))
	sent, err := time.Parse("20060102", ic.Date)
	if err != nil || ic.Syntax == edi.SyntaxXML {
		sent = l.now
	}
	m.Facts.Sent = sent.Format(time.DateOnly)
	m.Amend = func(e *posting.Evidence) { e.PostKnown = d.Class == msgtype.Despatch }
	return m
}

func (l *ledger) keyOutcome(partner, payload string) string {
	l.t.Helper()
	o := l.receive(partner, payload)
	state := map[posting.Action]string{posting.Hold: "held", posting.Absorb: "absorbed"}[o.Action]
	if o.Action.Posts() {
		state = "posted"
		if o.Note == posting.NoteNone && gateway.RefersBack(l.documents[o.ID]) {
			o.Note = posting.NoteNoOriginal
		}
	}
	if slices.Contains(keyFindings, o.Note.Code()) {
		return state + " " + o.Note.Code()
	}
	return state
}

func (l *ledger) formatOutcome(payload string) string {
	l.t.Helper()
	before := len(l.held)
	outcome := l.keyOutcome("acme", payload)
	switch {
	case len(l.held) == before:
		return outcome
	case l.lastHeld().Review.Critical:
		return outcome + " critical"
	}
	return outcome + " high"
}

func (l *ledger) lastHeld() postingtest.Outcome {
	l.t.Helper()
	if len(l.held) == 0 {
		l.t.Fatal("no message is held")
	}
	return l.held[len(l.held)-1]
}

func (l *ledger) decide(choice gateway.Choice) *gateway.Ruling {
	l.t.Helper()
	held := l.lastHeld()
	if choice != gateway.Replace && choice != gateway.ProcessAsNew { // the other choices consult no rule
		return &gateway.Ruling{}
	}
	o := l.Release(held, choice == gateway.Replace)
	if !o.Action.Posts() {
		l.t.Fatalf("%s is not posted, by rule %s: %s", choice, o.Rule, o.Refusal)
	}
	l.documents[o.ID] = l.documents[held.ID]
	return &gateway.Ruling{Posted: 1, Replaced: len(o.Ends)}
}

func (l *ledger) review() (review dedup.Review) {
	held := l.lastHeld()
	suspicion := dedup.Suspicion{Code: string(held.Review.Suspicion)}
	for _, reason := range held.Review.Reasons {
		suspicion.Reasons = append(suspicion.Reasons, dedup.Reason{Code: reason.Code, Text: reason.Text})
	}
	if held.Original.ID != uuid.Nil {
		suspicion.Earlier = &dedup.Earlier{Partner: held.Original.Partner, Number: held.Original.Number}
	}
	review.Suspicions = []dedup.Suspicion{suspicion}
	for _, facet := range held.Review.Changes {
		review.Changes = append(review.Changes, string(facet))
	}
	return review
}

func (l *ledger) alertCount() int { return len(l.held) }

func (l *ledger) live(number string) int {
	return len(slices.DeleteFunc(l.Live(), func(d posting.Document) bool { return d.Facts.Number != number }))
}

func (l *ledger) liveDocuments() string {
	live := l.Live()
	slices.SortStableFunc(live, func(a, b posting.Document) int { return cmp.Compare(a.Facts.Number, b.Facts.Number) })
	var list []string
	for _, posted := range live {
		d := l.documents[posted.ID]
		total := cmp.Or(d.Totals.Payable.String(), d.Totals.TaxInclusive.String())
		list = append(list, strings.TrimSuffix(d.Number+"="+total, "="))
	}
	return strings.Join(list, " ")
}

func (l *ledger) liveLines() (n int) {
	for _, d := range l.Live() {
		n += d.Facts.LineCount
	}
	return n
}
