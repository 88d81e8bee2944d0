package reporting_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/store/accounts"
)

// receive sends a payload, and returns its receipt.
func (s *site) receive(partner, text string) (receipt gateway.InterchangeReceipt) {
	s.T.Helper()
	if err := json.Unmarshal(s.deliver("http", partner, text).Items[0].JSON, &receipt); err != nil {
		s.T.Fatal(err)
	}
	return receipt
}

// decision returns the decision that the API shows for a message of an interchange.
func (s *site) decision(partner, messageID string, position int) *api.DocumentDecision {
	s.T.Helper()
	var m api.MessageDetail
	s.Get(accounts.Viewer, fmt.Sprintf("%s?messages_from=%d", api.Path("messages", partner, messageID), position), &m)
	d := m.Variants[0].Messages[0].Decision
	if d == nil || d.Original == nil {
		s.T.Fatalf("message %d of %s names no original: %+v", position, messageID, m.Variants[0].Messages[0])
	}
	return d
}

func (s *site) documentOf(i invoice) uuid.UUID {
	s.T.Helper()
	return uuid.MustParse(s.One(fmt.Sprintf(`select document_id::text from document where number = '%s' and tax_inclusive * 100 = %d`,
		i.number, i.cents)))
}

// expectDuplicates deletes the payloads, so that only the recorded decisions can yield the report. It then compares the
// reported cents by original.
func (s *site) expectDuplicates(want map[uuid.UUID]int64) {
	s.T.Helper()
	if _, err := s.Pool.Exec(s.T.Context(), `delete from payload`); err != nil {
		s.T.Fatal(err)
	}
	s.pass(s.Aggregator(), time.Minute)
	var page api.Page[api.PreventedInvoice]
	s.Get(accounts.Viewer, "/reports/prevented/invoices?period=90d&limit=500", &page)
	got := map[uuid.UUID]int64{}
	for _, item := range page.Items {
		if item.Document == nil {
			s.T.Fatalf("no original: %+v", item)
		}
		got[*item.Document] += cents(item.Amount)
	}
	if !maps.Equal(got, want) {
		s.T.Errorf("the report has %v, want %v", got, want)
	}
}

// resent returns a new interchange with the invoice under another message reference.
func (s *site) resent(i invoice) string {
	reference := s.reference()
	return strings.NewReplacer("UNH+1+", "UNH+M"+reference+"+", "UNT+15+1'", "UNT+15+M"+reference+"'").Replace(s.edifact(reference, i))
}

func TestInvoicesThatShareANumberKeepTheirOwnOriginals(t *testing.T) {
	s := newSite(t, 24*time.Hour)
	first := invoice{partner: "acme", number: "RE-1", currency: "EUR", cents: 11900, date: s.clock}
	second := first.plus(47600)
	s.send("acme", s.edifact(s.reference(), first))
	alert := s.hold("acme", s.edifact(s.reference(), second))
	var drift api.DriftDetail
	s.Get(accounts.Viewer, api.Path("drift", alert), &drift)
	if d := drift.Decisions; len(d) != 1 || d[0].Action != "hold" || d[0].Rule == "" || d[0].Original.ID != s.documentOf(first) {
		t.Errorf("the review shows the decisions %+v", d)
	}
	s.decide(alert, gateway.ProcessAsNew)
	s.send("acme", s.resent(first))
	s.send("acme", s.resent(second))
	s.expectDuplicates(map[uuid.UUID]int64{s.documentOf(first): 11900, s.documentOf(second): 59500})
}

func TestReceiptAPIAndReportNameTheSameOriginal(t *testing.T) {
	s := newSite(t, 24*time.Hour)
	random := rand.New(rand.NewPCG(60, 1))
	var posted []invoice
	want := map[uuid.UUID]int64{}
	for n := range int64(80) {
		i := invoice{partner: "acme", number: fmt.Sprint("RE-", 1000+7*n), currency: "EUR", cents: 10000 + n, date: s.clock}
		step := random.IntN(6)
		if step == 0 || n == 0 {
			s.send("acme", s.edifact(s.reference(), i))
			posted = append(posted, i)
			continue
		}
		earlier := posted[random.IntN(len(posted))]
		if step == 1 {
			i.number = earlier.number
			s.decide(s.hold("acme", s.edifact(s.reference(), i)), gateway.ProcessAsNew)
			posted = append(posted, i)
			continue
		}
		text := s.resent(earlier)
		if step == 2 {
			text = s.edifact(s.reference(), earlier)
		}
		original := s.documentOf(earlier)
		want[original] = earlier.cents
		receipt := s.receive("acme", text)
		if d := receipt.Documents[0]; d.State != "absorbed" || d.Document == nil || *d.Document != original {
			t.Fatalf("step %d: the receipt has %+v, want a duplicate of %s", n, d, original)
		}
		if d := s.decision("acme", receipt.MessageID, 0); d.Original.ID != original {
			t.Fatalf("step %d: the API names %s, want %s", n, d.Original.ID, original)
		}
	}
	s.expectDuplicates(want)
}

func TestDuplicateBeyondTheReceiptsListNamesItsOriginal(t *testing.T) {
	s := newSite(t, 24*time.Hour)
	invoices := make([]invoice, 201)
	for n := range invoices {
		invoices[n] = invoice{partner: "acme", number: fmt.Sprint("RE-", 1000+n), currency: "EUR", cents: int64(100 + n), date: s.clock}
	}
	s.send("acme", s.edifact(s.reference(), invoices...))
	receipt := s.receive("acme", s.edifact(s.reference(), invoices...))
	if d := s.decision("acme", receipt.MessageID, 200); d.Original.ID != s.documentOf(invoices[200]) {
		t.Errorf("the last message repeats %+v", d.Original)
	}
	want := map[uuid.UUID]int64{}
	for _, i := range invoices {
		want[s.documentOf(i)] = i.cents
	}
	s.expectDuplicates(want)
}
