//go:build integration

package originals_test

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/uuid"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/internal/testkit/wait"
)

// draft is an interchange before it is written.
type draft struct {
	reference int
	x12       bool
	perGroup  int // messages; 0 means that EDIFACT has no groups
	lineEnd   string
	messages  []draftMessage
}

type draftMessage struct {
	number           int
	changed, invalid bool
	forecast         bool // a type that the partner may not send at first
}

func (m draftMessage) text(x12 bool, reference int) (text string) {
	switch {
	case x12 && m.forecast:
		text = fmt.Sprintf("ST*830*%04[1]d~BFR*00*F%[2]d~SE*3*%04[1]d~", reference, m.number)
	case x12:
		text = fmt.Sprintf("ST*810*%04[1]d~BIG*20261127*RE-%[2]d~CUR*SE*USD~N1*SE*Cedar*92*V-1~IT1*1*%[2]d*EA*1.00**VN*A~TDS*%[2]d00~CTT*1~SE*8*%04[1]d~",
			reference, m.number)
	case m.forecast:
		text = fmt.Sprintf("UNH+%[1]d+DELFOR:D:96A:UN'BGM+241+F%[2]d+9'UNT+3+%[1]d'", reference, m.number)
	default:
		text = invoic(reference, m.number)
	}
	if m.changed {
		text = strings.ReplaceAll(text, "20261127", "20261126")
	}
	if m.invalid {
		text = strings.NewReplacer("UNT+", "UNT+9", "~SE*", "~SE*9").Replace(text)
	}
	return text
}

func (d draft) text() string {
	text, count := "UNA:+.? '"+unb(strconv.Itoa(d.reference)), 0
	header, trailer, end := "UNG+INVOIC+A+B+261128:0914+%d+UN+D:96A'", "UNE+%d+%d'", "UNZ+%d+%d'"
	if d.x12 {
		text = fmt.Sprintf("ISA*00*          *00*          *14*9520001000010  *14*9520002000019  *261128*0914*U*00401*%09d*0*P*>~", d.reference)
		header, trailer, end = "GS*IN*A*B*20261128*0914*%d*X*004010~", "GE*%d*%d~", "IEA*%d*%09d~"
	}
	reference := 0
	for group := range slices.Chunk(d.messages, max(d.perGroup, 1)) {
		var body string
		for _, m := range group {
			reference++
			body += m.text(d.x12, reference)
		}
		if count++; d.perGroup > 0 {
			opening := header
			if d.x12 && group[0].forecast {
				opening = strings.Replace(header, "IN", "PS", 1)
			}
			body = fmt.Sprintf(opening, count) + body + fmt.Sprintf(trailer, len(group), count)
		}
		text += body
	}
	text += fmt.Sprintf(end, count, d.reference)
	return strings.TrimRight(strings.NewReplacer("?'", "?'", "'", "'"+d.lineEnd, "~", "~"+d.lineEnd).Replace(text), "\r\n")
}

// translate checks the envelope of a file as a strict translator does, and returns the digests of its messages.
func translate(text string) (digests []string, err error) {
	separator, terminator, tags := "+", byte('\''), []string{"UNB", "UNG", "UNH", "UNT", "UNE", "UNZ"}
	referenceAt := []int{5, 5}
	if strings.HasPrefix(text, "ISA") {
		separator, terminator, tags, referenceAt = "*", '~', []string{"ISA", "GS", "ST", "SE", "GE", "IEA"}, []int{13, 6}
	} else if text, _ = strings.CutPrefix(text, "UNA:+.? '"); !strings.HasPrefix(strings.TrimLeft(text, "\r\n"), "UNB") {
		return nil, errors.New("no header")
	}
	type level struct {
		tag, reference string
		count          int
	}
	var open []level
	start, closed := 0, false
	for at := 0; strings.TrimSpace(text[at:]) != ""; {
		at = len(text) - len(strings.TrimLeft(text[at:], "\r\n"))
		end := at
		for ; end < len(text) && text[end] != terminator; end++ {
			if text[end] == '?' {
				end++
			}
		}
		if end >= len(text) || closed {
			return nil, fmt.Errorf("stray text at byte %d", at)
		}
		elements := strings.Split(text[at:end], separator)
		kind := slices.Index(tags, elements[0])
		if (kind == 0) != (len(open) == 0) {
			return nil, fmt.Errorf("misplaced %s", elements[0])
		}
		if kind < 4 && kind != 0 {
			open[len(open)-1].count++
		}
		switch kind {
		case 0, 1:
			open = append(open, level{elements[0], elements[referenceAt[kind]], 0})
		case 2:
			open, start = append(open, level{elements[0], elements[strings.Index(" +*", separator)], 1}), at
		case 3, 4, 5:
			top := open[len(open)-1]
			if top.tag != tags[5-kind] || top.count == 0 || !slices.Equal(elements[1:], []string{strconv.Itoa(top.count), top.reference}) {
				return nil, fmt.Errorf("%s does not close %+v", text[at:end], top)
			}
			if open, closed = open[:len(open)-1], kind == 5; kind == 3 {
				digests = append(digests, fmt.Sprintf("%x", sha256.Sum256([]byte(text[start:end+1]))))
			}
		}
		at = end + 1
	}
	if !closed {
		return nil, errors.New("no trailer")
	}
	return digests, nil
}

// history plays random deliveries, decisions and settings.
type history struct {
	*rig
	random   *rand.Rand
	drafts   []draft
	numbers  int
	sent     map[string]bool // the payloads with one interchange, and the interchanges of the others
	received []string        // digests of messages
	seen     map[string]int  // the kinds of step that have posted something
}

func (h *history) chance(in int) bool { return h.random.IntN(in) == 0 }

func (h *history) message() draftMessage {
	if h.numbers > 0 && h.chance(4) {
		return draftMessage{number: 1 + h.random.IntN(h.numbers), changed: h.chance(2)}
	}
	h.numbers++
	return draftMessage{number: h.numbers, invalid: h.chance(8), forecast: h.chance(5)}
}

// draft returns a new interchange, or an earlier one that may be corrected, changed or extended.
func (h *history) draft() draft {
	if len(h.drafts) > 0 && h.chance(2) {
		d := h.drafts[h.random.IntN(len(h.drafts))]
		d.messages = slices.Clone(d.messages)
		switch m := &d.messages[h.random.IntN(len(d.messages))]; {
		case m.invalid:
			m.invalid = false
		case h.chance(3):
			*m = h.message()
		case h.chance(2):
			h.numbers++
			d.messages = append(d.messages, draftMessage{number: h.numbers})
		}
		return d
	}
	d := draft{reference: len(h.drafts) + 1, x12: h.chance(3), perGroup: h.random.IntN(3), lineEnd: []string{"", "\n", "\r\n"}[h.random.IntN(3)]}
	if d.x12 {
		d.perGroup++
	}
	for range 1 + h.random.IntN(4) {
		d.messages = append(d.messages, h.message())
	}
	h.drafts = append(h.drafts, d)
	return d
}

func (h *history) send() {
	text := h.draft().text() + "\n"
	if h.chance(4) {
		first, second := strings.TrimSuffix(text, "\n"), h.draft().text()
		h.sent[first], h.sent[second], text = true, true, text+second
	} else {
		h.sent[text] = true
	}
	h.Receive("acme", "", text)
}

// pick returns a random one of the values that a query selects, in the order of their first column.
func (h *history) pick(query string) string {
	list := strings.Split(h.One(`select coalesce(string_agg(v, e'\n' order by o), '') from (`+query+`) as x (o, v)`), "\n")
	return list[h.random.IntN(len(list))]
}

// tolerate accepts the refusal of an action that does not apply.
func (h *history) tolerate(err error) {
	h.T.Helper()
	if _, refused := errors.AsType[*gateway.Refusal](err); !refused {
		h.must(err)
	}
}

func (h *history) decide() string {
	kind, id, found := strings.Cut(h.pick(`select alert_id, kind || ' ' || alert_id from drift_alert where state = 'open'`), " ")
	if !found {
		return ""
	}
	choice := []gateway.Choice{gateway.Replace, gateway.ProcessAsNew, gateway.CompleteWith}[h.random.IntN(3)]
	_, err := h.Gateway.Decide(h.T.Context(), gateway.Decision{Alert: uuid.MustParse(id), Choice: choice, Reason: "corrected", By: operator})
	h.tolerate(err)
	return kind + " " + string(choice)
}

func (h *history) replay() {
	for key := range strings.FieldsSeq(h.One(`
		select coalesce(string_agg(message_id, ' ' order by message_id), '') from inbox where kind = 2 and state in (3, 4)`)) {
		_, err := h.Gateway.Replay(h.T.Context(), gateway.Letter{Partner: "acme", MessageID: key}, operator, false)
		h.tolerate(err)
	}
}

// collect delivers, sometimes with an interruption, and passes the files to the translator.
func (h *history) collect(interrupted bool) {
	at := []string{"original staged", "original noted", "original published"}[h.random.IntN(3)]
	h.folder.Hook = func(point string) {
		if interrupted && point == at {
			panic("interrupted")
		}
	}
	for _, f := range h.deliver() {
		digests, err := translate(f.Text)
		rewritten := strings.Contains(f.Name, ".rewritten.")
		if err != nil || !rewritten && !h.sent[f.Text] {
			h.T.Errorf("%s is invalid or was never sent (%v):\n%q", f.Name, err, f.Text)
		}
		h.received = append(h.received, digests...)
		h.seen[fmt.Sprintf("%.3s rewritten=%v", f.Text, rewritten)]++
	}
}

func (h *history) step(n int) (kind string) {
	switch action := h.random.IntN(10); {
	case n%20 == 0:
		h.configure([]string{"", "processing: deferred\n", "types: [INVOIC, DELFOR, \"810\", \"830\"]\n"}[n/20%3])
	case action < 4:
		h.send()
		return "delivery"
	case action < 7:
		return h.decide()
	case action < 8:
		h.replay()
		return "replay"
	case action < 9:
		h.work(h.Gateway.Deferred())
		return "deferred"
	default:
		h.collect(h.chance(2))
	}
	return ""
}

func TestTranslatorGetsEveryPostedMessageOnce(t *testing.T) {
	seen := map[string]int{}
	for seed := range uint64(3) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			h := &history{rig: newRig(t), random: rand.New(rand.NewPCG(seed, 0)), sent: map[string]bool{}, seen: seen}
			h.Gateway.PendingWait = time.Millisecond // no worker runs during a decision
			if seed == 0 {
				h.Gateway.Spool = &gateway.Spool{Dir: t.TempDir(), Threshold: 1} // as for large payloads
			}
			h.subscribe(outbox.Spec{})
			const documents = `select count(*)::text from document`
			for n := range 120 {
				before := h.One(documents)
				if kind := h.step(n); h.One(documents) != before {
					seen[kind]++
				}
			}
			wait.Progress(t, "every event has been read", func() (string, bool) {
				h.collect(false)
				unread := h.One(`
					select count(*)::text from outbox o join subscription_stream s using (partner_id) where (o.xid, o.event_id) > (s.xid, s.event_id)`)
				return unread, unread == "0"
			})
			posted := strings.Fields(h.One(`select string_agg(encode(message_sha256, 'hex'), ' ') from document`))
			if diff := cmp.Diff(slices.Sorted(slices.Values(posted)), slices.Sorted(slices.Values(h.received))); diff != "" {
				t.Errorf("messages (-posted +received):\n%s", diff)
			}
		})
	}
	for _, kind := range []string{
		"delivery", "deferred", "replay", "interchange replace", "interchange process_as_new", "interchange complete", "document process_as_new",
		"UNA rewritten=true", "UNA rewritten=false", "ISA rewritten=true", "ISA rewritten=false",
	} {
		if seen[kind] == 0 {
			t.Errorf("the histories lack the case %q: %v", kind, seen)
		}
	}
}
