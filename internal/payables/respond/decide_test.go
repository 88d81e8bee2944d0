package respond

import (
	"errors"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/payables/payment"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/partners"
)

// A response needs a live, rejected, unpaid invoice, and no namesake that is or may have been paid. Every such case is
// also answered, so the rule raises no false alarm.
func TestOnlyAnUnmistakableRejectionIsSent(t *testing.T) {
	random := rand.New(rand.NewPCG(53, 1))
	often := func() bool { return random.IntN(4) > 0 }
	draw := func() invoice {
		x := invoice{Stored: &documents.Stored{Partner: "acme", Live: often(), Key: uuid.UUID{byte(random.IntN(2))}}}
		if often() {
			x.Report = &documents.Report{Is: documents.Reports[random.IntN(len(documents.Reports))]}
		}
		if often() {
			x.payment = &payment.Payment{WasReleased: !often(), Decision: &payment.Decision{Action: payment.Release}}
			if often() {
				x.payment.Decision.Action = payment.Reject
			}
		}
		return x
	}
	sent := 0
	for range 30_000 {
		e := &evidence{invoice: draw(), inReview: !often(), inERP: !often()}
		want := e.Live && !e.inReview && !e.inERP && e.reported() != documents.Paid &&
			(e.reported() == documents.Refused || e.payment != nil && e.payment.Decision.Action == payment.Reject)
		for range random.IntN(3) {
			other := draw()
			if !often() {
				other.Partner = "bolt" // which names no supplier, so that it may be the same
			}
			overwritten := other.Key == e.Key || other.payment == nil || !other.payment.WasReleased
			want = want && !other.Live && overwritten && other.reported() != documents.Posted && other.reported() != documents.Paid
			e.namesakes = append(e.namesakes, other)
		}
		if o, ok := decide(e); ok != want || !ok && (o.Code == "" || o.Detail == "") {
			t.Fatalf("%+v: sent is %v, want %v: %+v", e, ok, want, o)
		} else if ok {
			sent++
		}
	}
	if sent < 1000 {
		t.Errorf("only %d cases were sent", sent)
	}
}

func TestFraudChecksAreNotDisclosed(t *testing.T) {
	for _, code := range payment.Codes {
		p := &payment.Payment{Reasons: []payment.Reason{{Code: code}}, Decision: &payment.Decision{Action: payment.Reject}}
		if r := reasonOf(invoice{&documents.Stored{}, p}); p.NeedsConfirmation() && r != unspecified || len(r.text) > 60 || len(r.code) > 8 {
			t.Errorf("%s: %+v", code, r)
		}
	}
}

func TestANumberIsNeverChangedToFit(t *testing.T) {
	for _, c := range [][3]string{
		{"810 004010", strings.Repeat("1", 31), NotWritable},
		{"810 004010", "A*1", NotWritable},
		{"810 004010", "A~SE*1", NotWritable},
		{"INVOIC D.96A", strings.Repeat("1", 36), NotWritable},
		{"INVOIC D.01B", "A\n1", NotWritable},
		{"UBL-INVOICE", " ", NotWritable},
		{"FATTURAPA", "1", NoFormat},
	} {
		content, err := write(&notice{invoice: &model.Document{MessageType: c[0], Number: c[1]}, send: &partners.Sending{}})
		if e, ok := errors.AsType[*unwritable](err); !ok || e.code != c[2] {
			t.Errorf("%q: %s, %v", c, content, err)
		}
	}
}

func TestCancelledEntryIsNoRejection(t *testing.T) {
	for by, want := range map[string]bool{ReadFromERP + "books": false, "the ERP's API token": true} {
		x := invoice{Stored: &documents.Stored{Live: true, Report: &documents.Report{Is: documents.Refused, By: by}}}
		if o, sent := decide(&evidence{invoice: x}); sent != want {
			t.Errorf("refused by %s: sent is %t, want %t: %+v", by, sent, want, o)
		}
	}
}
