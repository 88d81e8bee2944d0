package posting_test

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/doc/identity"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/doc/posting"
	"github.com/edigw/edigw/internal/doc/posting/postingtest"
)

// story is what senders and an operator do, in steps that are separated by semicolons or line breaks and counted from 1.
//
// A step is a payload (see words), "replace N" or "as-new N" for the message that step N held, or "purge". After "->" comes
// its outcome, which by default is "post": the action and, optionally, the step of the original, and the suspicion, finding
// or reasons that it has or, after "!", lacks. These words describe the circumstances of a step:
//
//	via=direct sender=SENDER    the partner, and the sender of the interchange
//	sent= ref= index=0          the envelope; by default it is later than all before, and its reference is the next
//	drift=N                     it has the envelope of step N, and is posted with "replacing=N,..." or process_as_new
//	original=N                  the operator names the document of step N as the original
//	together                    the decision of the previous step also releases this message
//	oversized                   it has too many lines to be compared whole
//	cut=                        the number that an earlier release would have read
//	unverified                  an earlier release has read it, and its payload is purged
//
// See also circumstances.
type story struct {
	name, steps string
	live        string // the steps whose documents are live at the end
}

// circumstances are the partner's settings and the gateway's records, by their words.
var circumstances = map[string]func(*posting.Evidence){
	"allow-known":      func(e *posting.Evidence) { e.PostKnown = true },
	"daily-references": func(e *posting.Evidence) { e.References = posting.CountDaily },
	"imported":         func(e *posting.Evidence) { e.Imported = posting.CertainlyImported },
	"interrupted":      func(e *posting.Evidence) { e.Interrupted = true },
	"past-limits":      func(e *posting.Evidence) { e.PartlyCompared = true },
	"new-account":      func(e *posting.Evidence) { e.NewAccount = true },
	"check-accounts":   func(e *posting.Evidence) { e.HoldNewAccount = true },
}

// telling is the state of a story. Its slices have an element for each step so far.
type telling struct {
	t        *testing.T
	ledger   postingtest.Ledger
	clock    time.Time
	outcomes []postingtest.Outcome
	origins  []origin
	decision int // the first step of the current decision
}

// origin says how a message arrived.
type origin struct {
	interchange string
	arrived     time.Time
}

func tell(t *testing.T, stories []story) {
	t.Parallel()
	for _, s := range stories {
		t.Run(s.name, func(t *testing.T) {
			r := &telling{t: t, ledger: postingtest.Ledger{Former: "former"}}
			for _, text := range strings.FieldsFunc(s.steps, func(r rune) bool { return r == ';' || r == '\n' }) {
				if step, want, _ := strings.Cut(text, "->"); strings.TrimSpace(step) != "" {
					r.take(strings.Fields(step), strings.Fields(want))
				}
			}
			var live []string
			for _, d := range r.ledger.Live() {
				live = append(live, strconv.Itoa(r.stepOf(d.ID)))
			}
			if got := strings.Join(live, " "); got != s.live {
				t.Errorf("the documents of steps [%s] are live, want [%s]", got, s.live)
			}
		})
	}
}

func (r *telling) stepOf(id uuid.UUID) int {
	return 1 + slices.IndexFunc(r.outcomes, func(o postingtest.Outcome) bool { return o.ID == id && id != uuid.Nil })
}

func (r *telling) outcome(step string) postingtest.Outcome { return r.outcomes[integer(step)-1] }

func (r *telling) take(w words, want []string) {
	step := len(r.outcomes) + 1
	if !w.has("together") {
		r.decision = step
	}
	from := origin{interchange: strconv.Itoa(step), arrived: time.Unix(int64(step), 0)}
	var o postingtest.Outcome
	switch w[0] {
	case "purge":
		r.ledger.PurgeDocuments()
	case "replace", "as-new":
		held := r.outcome(w[1])
		from = r.origins[integer(w[1])-1]
		if w.has("original") {
			held.Original.ID = r.outcome(w.value("original", "")).ID
		}
		held.Message.Amend = func(e *posting.Evidence) {
			r.amend(e, w, from)
			e.Arrived = from.arrived
			e.Operator.Held.Named = w.has("original")
		}
		o = r.ledger.Release(held, w[0] == "replace")
	default:
		if w.has("drift") {
			from.interchange = r.origins[integer(w.value("drift", ""))-1].interchange
		}
		o = r.send(w, from)
	}
	r.outcomes = append(r.outcomes, o)
	r.origins = append(r.origins, from)
	if w[0] != "purge" {
		r.check(o, want)
	}
}

func (r *telling) send(w words, from origin) postingtest.Outcome {
	d := w.document(r.t)
	m := postingtest.From(w.value("via", "direct"), d)
	if w.has("oversized") {
		m.Facts = identity.Summarise(d)
	}
	if w.issued().After(r.clock) {
		r.clock = w.issued()
	}
	r.clock = r.clock.Add(10 * time.Minute)
	sent := r.clock
	if w.has("sent") {
		sent = moment(w.value("sent", ""))
	}
	envelope := &edi.Interchange{Date: sent.Format("20060102"), Time: sent.Format("1504"),
		ControlReference: w.value("ref", strconv.Itoa(101+len(r.outcomes)))}
	m.Stamp = model.Stamp(envelope, integer(w.value("index", "0")))
	m.Facts.Sender = w.value("sender", "SENDER")
	m.Facts.Sent = sent.Format(time.DateOnly)
	m.Facts.Cut = w.value("cut", "")
	m.Facts.Unverified = w.has("unverified")
	m.Amend = func(e *posting.Evidence) { r.amend(e, w, from) }
	if !w.has("drift") {
		return r.ledger.Receive(m)
	}
	m.Stamp = r.outcome(w.value("drift", "")).Message.Stamp
	var replaced []uuid.UUID
	for _, step := range w.list("replacing", "") {
		replaced = append(replaced, r.outcome(step).ID)
	}
	return r.ledger.AcceptDrift(m, replaced...)
}

// amend adds the evidence that a ledger does not gather. Besides the circumstances, these words name steps:
//
//	booked=N            the ERP has booked its document
//	purged=N            its document is no longer stored
//	resent-batch=N      its interchange is sent again, with another message changed
//	waiting-since=N     the drifted payload arrived just before it
//	drifted-before=N    a copy arrived just before it, in a drifted interchange that is still open
func (r *telling) amend(e *posting.Evidence, w words, from origin) {
	e.Interchange = from.interchange
	for word, apply := range circumstances {
		if w.has(word) {
			apply(e)
		}
	}
	for _, c := range e.Candidates {
		step := r.stepOf(c.ID)
		c.Interchange = r.origins[step-1].interchange
		c.Arrived = r.origins[step-1].arrived
		c.Uncommitted = step >= r.decision
		if w.value("booked", "") == strconv.Itoa(step) {
			c.Booked = "booked"
		}
	}
	e.Candidates = slices.DeleteFunc(e.Candidates, func(c posting.Candidate) bool {
		return w.value("purged", "") == strconv.Itoa(r.stepOf(c.ID))
	})
	e.ResentBatches = w.list("resent-batch", "")
	if w.has("waiting-since") {
		e.Arrived = r.origins[integer(w.value("waiting-since", ""))-1].arrived.Add(-time.Millisecond)
	}
	if w.has("drifted-before") {
		alert := r.outcomes[integer(w.value("drifted-before", ""))-2].ID
		alert[len(alert)-1]++
		e.HeldCopies = []posting.HeldCopy{{Drift: alert}}
	}
}

func (r *telling) check(o postingtest.Outcome, want []string) {
	if len(want) == 0 {
		want = []string{"post"}
	}
	got := []string{o.Action.String(), fmt.Sprint(r.stepOf(o.Original.ID)), string(o.Review.Suspicion), o.Note.Code()}
	for _, reason := range o.Review.Reasons {
		got = append(got, reason.Code)
	}
	for _, word := range want {
		if word, lacks := strings.CutPrefix(word, "!"); slices.Contains(got, word) == lacks || o.Rule == "" {
			r.t.Fatalf("step %d: rule %q gave %v, want %v", len(r.outcomes), o.Rule, got, want)
		}
	}
}
