package targets

import (
	"encoding/json"
	"fmt"
	"net/mail"
	"net/url"
	"strings"
	"time"

	gomail "github.com/wneessen/go-mail"

	"github.com/edigw/edigw/internal/platform/display"
	"github.com/edigw/edigw/internal/store/outbox"
)

// compose builds one message for a batch of events.
func (m *Mail) compose(batch []*outbox.Record, at time.Time) *gomail.Msg {
	problems, others := splitProblems(batch)
	var order []string
	groups := map[string][]*outbox.Record{}
	for _, r := range others {
		class := groupOf(r)
		if groups[class] == nil {
			order = append(order, class)
		}
		groups[class] = append(groups[class], r)
	}
	first, last := batch[0], batch[len(batch)-1]
	var subject string
	switch call, waits := calls[first.Type]; {
	case len(problems) > 0:
		subject = subjectOfProblems(problems[0], len(batch))
	case len(batch) > 1:
		subject = fmt.Sprintf("edigw: %s: %d events, %s", first.Partner, len(batch), strings.Join(order, ", "))
	case waits:
		subject = fmt.Sprintf("edigw: %s: %s%s, %s", first.Partner, call.subject, documentsOf(first, " on "), order[0])
	default:
		subject = fmt.Sprintf("edigw: %s: %s", first.Partner, order[0])
	}
	msg := gomail.NewMsg(gomail.WithEncoding(gomail.NoEncoding), gomail.WithNoDefaultUserAgent())
	var to []*mail.Address
	for _, a := range m.to {
		to = append(to, headerAddress(a))
	}
	msg.FromMailAddress(headerAddress(m.from))
	msg.ToMailAddress(to...)
	msg.SetDateWithValue(at)
	msg.Subject(display.MailSubject(shortText(subject, 120)))
	msg.SetMessageIDWithValue(fmt.Sprintf("%s.%s@edigw", first.ID, last.ID))
	msg.SetGenHeader("Auto-Submitted", "auto-generated") // RFC 3834
	var b strings.Builder
	for _, p := range problems {
		m.writeProblem(&b, p)
	}
	for _, class := range order {
		fmt.Fprintf(&b, "%s\r\n", class)
		if call, ok := calls[groups[class][0].Type]; ok {
			fmt.Fprintf(&b, "%s\r\n\r\n", call.text)
		}
		for _, r := range groups[class] {
			fmt.Fprintf(&b, "  %s  %s%s%s\r\n      event %s\r\n", r.At.UTC().Format("2006-01-02 15:04:05Z"), shortText(r.Subject, 300), wordsOf(r), m.linkTo(r), r.PublishedID())
		}
		b.WriteString("\r\n")
	}
	msg.SetBodyString(gomail.TypeTextPlain, b.String())
	return msg
}

// calls say, of the events that wait for a person, what that person has to do.
var calls = map[string]struct{ subject, text string }{
	outbox.AlertOpened: {"decision needed", "This message may be a duplicate or a modified version of an earlier " +
		"message.\r\nThe drift is open until an operator decides it."},
	outbox.AlertProposed:    {"approval needed", "A decision has been proposed. It takes effect when a second user approves it."},
	outbox.OutboundHeld:     {"submission held", "This submission may repeat an earlier document. It is not sent until an operator releases it."},
	outbox.OutboundRejected: {"document rejected", "The partner rejected this message, or part of it."},
	outbox.OutboundOverdue:  {"acknowledgement overdue", "The partner has not acknowledged this message in time. Ask whether it arrived."},
	outbox.OutboundUnknown:  {"delivery unknown", "This message may or may not have arrived. Ask the partner before you send it again."},
	outbox.OutboundFailed:   {"delivery failed", "This message has not arrived, and no further attempt will be made."},
}

// documentsOf gives the numbers of an alert's documents behind a prefix; "" where it names none.
func documentsOf(r *outbox.Record, prefix string) string {
	var of struct {
		Documents []string
		Number    string // of an outbound message
	}
	if r.Type != outbox.AlertOpened && !strings.HasPrefix(r.Type, outbox.OutboundPrefix) || json.Unmarshal(r.Body, &of) != nil {
		return ""
	}
	if of.Number != "" {
		of.Documents = append(of.Documents, of.Number)
	}
	if len(of.Documents) == 0 {
		return ""
	}
	return prefix + shortText(strings.Join(of.Documents, ", "), 40)
}

// linkTo is the line that leads to the review of a drift. A notice for the partner has none.
func (m *Mail) linkTo(r *outbox.Record) string {
	alert := toldBy(r).Alert
	if m.Console == "" || alert == "" || strings.HasPrefix(r.Type, "notice.") {
		return ""
	}
	return "\r\n      " + m.Console + "/drift/" + url.PathEscape(alert)
}

// told is what events and notices say in words, where they do.
type told struct {
	Alert    string `json:"alert_id"`
	Class    string `json:"class"`
	Words    string `json:"words"`
	Headline string `json:"headline"`
}

func toldBy(r *outbox.Record) (t told) {
	if json.Unmarshal(r.Body, &t) != nil {
		return told{} // then only the type is told
	}
	return t
}

// groupOf is what events are grouped by: their type, and the class of a drift.
func groupOf(r *outbox.Record) string {
	if t := toldBy(r); t.Class != "" {
		return r.Type + " (" + t.Class + ")"
	}
	return r.Type
}

func wordsOf(r *outbox.Record) string {
	t := toldBy(r)
	words := t.Words
	if words == "" {
		words = t.Headline
	}
	if words != "" {
		words = "\r\n      " + shortText(words, 300)
	}
	return documentsOf(r, "\r\n      document ") + words
}

// shortText keeps a stranger's text from being a line or a header of its own.
func shortText(s string, most int) string {
	s = strings.Map(func(r rune) rune {
		if r < ' ' || r == 0x7f {
			return ' '
		}
		return r
	}, s)
	if r := []rune(s); len(r) > most {
		return string(r[:most]) + "…"
	}
	return s
}
