package targets

import (
	"encoding/json"
	"net/mail"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/internal/store/problemevent"
)

func TestTheSubjectNamesTheWorstOpenProblem(t *testing.T) {
	event := func(eventType, id, risk string) *outbox.Record {
		return problemRecord(eventType, problemevent.Data{ID: id, Risk: risk, Words: id + "\r\nBcc: x@example.net", Page: "/queue?problem=" + id})
	}
	address, got := mailServer(t, nil)
	sink := mailTo(t, address, func(m *Mail) { m.Console = "https://edi.example" })
	if _, _, err := sink.Send(t.Context(), []*outbox.Record{
		notice("alert.opened", "formatting", "same values"), event(problemevent.Opened, "respelled", "low"),
		event(problemevent.Opened, "bank", "critical"), event(problemevent.Opened, "recipient", "high"), event(problemevent.Closed, "bank", "critical"),
	}); err != nil {
		t.Fatal(err)
	}
	m, err := mail.ReadMessage(strings.NewReader(got.String()))
	if err != nil {
		t.Fatal(err)
	}
	if subject := m.Header.Get("Subject"); !strings.Contains(subject, "high risk: recipient") || m.Header.Get("Bcc") != "" {
		t.Errorf("headers: %v", m.Header)
	}
	rest := got.String()
	for _, next := range []string{"https://edi.example/queue?problem=recipient", "problem=respelled", "ended, reported earlier as: bank", "same values"} {
		var found bool
		if _, rest, found = strings.Cut(rest, next); !found {
			t.Fatalf("%q is missing or out of order:\n%s", next, got)
		}
	}
}

func TestADismissedProblemIsNotSaidToHaveEnded(t *testing.T) {
	problems, _ := splitProblems([]*outbox.Record{
		problemRecord(problemevent.Opened, problemevent.Data{ID: "1", Risk: "high", Words: "refused"}),
		problemRecord(problemevent.Closed, problemevent.Data{ID: "1", Risk: "high", Words: "refused", Dismissed: true}),
	})
	if got := problems[0].headline() + "; " + problems[1].headline(); got != "high risk, since dismissed: refused; dismissed, reported earlier as: refused" {
		t.Error(got)
	}
}

func problemRecord(eventType string, data problemevent.Data) *outbox.Record {
	r := record()
	r.ID = uuid.Must(uuid.NewV7())
	r.Type = eventType
	r.Body, _ = json.Marshal(data) // it cannot fail
	return r
}

func TestEachEndHasItsOwnWord(t *testing.T) {
	for _, end := range []string{problemevent.Resolved, problemevent.Dismissed, problemevent.Expired} {
		problems, _ := splitProblems([]*outbox.Record{
			problemRecord(problemevent.Closed, problemevent.Data{ID: "1", Words: "10 refused", Count: 10, PeakCount: 60, End: end}),
		})
		var text strings.Builder
		new(Mail).writeProblem(&text, problems[0])
		warns := strings.Contains(text.String(), "not resolved")
		if !strings.HasPrefix(text.String(), end) || !strings.Contains(text.String(), "risen to 60") || warns == (end == problemevent.Resolved) {
			t.Errorf("%s: %s", end, &text)
		}
	}
}

func TestADismissalStatesItsCountAndAmount(t *testing.T) {
	r := problemRecord(problemevent.Closed, problemevent.Data{})
	r.Body = []byte(`{"end": "dismissed", "count": 10, "dismissed_count": 40, "dismissed_amounts": [{"currency": "EUR", "amount": "4760.00"}]}`)
	problems, _ := splitProblems([]*outbox.Record{r})
	var text strings.Builder
	new(Mail).writeProblem(&text, problems[0])
	if !strings.Contains(text.String(), "given up: 40\r\n") || !strings.Contains(text.String(), "given up: 4760.00 EUR") {
		t.Error(&text)
	}
}
