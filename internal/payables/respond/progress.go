package respond

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/outbound"
	"github.com/edigw/edigw/internal/payables/payment"
	"github.com/edigw/edigw/internal/transport/submit"
	"github.com/edigw/edigw/partners"
)

// billingWithResponse is the Peppol process (BT-23) in which the buyer answers every invoice.
const billingWithResponse = "urn:peppol:bis:billing_with_response"

func expectsResponse(d *model.Document) bool {
	return model.FormatOf(d.MessageType).IsXML() && slices.ContainsFunc(d.Detail.Texts, func(t model.Text) bool {
		return t.Role == "specification" && t.Code == billingWithResponse
	})
}

// AfterChange extends a payment.Store.Changed hook to request a response to each invoice whose process expects one.
func AfterChange(hook func(*pgx.Batch, []payment.Change)) func(*pgx.Batch, []payment.Change) {
	return func(b *pgx.Batch, changes []payment.Change) {
		hook(b, changes)
		queueExpected(b, changes)
	}
}

func queueExpected(b *pgx.Batch, changes []payment.Change) {
	var owners []string
	var ids []uuid.UUID
	for _, c := range changes {
		if c.Status != payment.Pending && expectsResponse(&c.Invoice.Document) {
			owners = append(owners, c.Partner)
			ids = append(ids, c.Document)
		}
	}
	if ids != nil {
		b.Queue(`
			insert into supplier_response (partner_id, document_id, state, due_at)
			select unnest($1::text[]), unnest($2::uuid[]), $3, now() on conflict do nothing`, owners, ids, None)
	}
}

// reportProgress acknowledges an invoice that is not rejected, or accepts it once the ERP has booked it. A release is too
// early for that: it can be taken back, and an acceptance cannot.
func (s *Responder) reportProgress(ctx context.Context, r *Response, p *partners.Partner, x invoice) error {
	status, done := "AB", Outcome{State: None, Code: Acknowledged}
	if x.reported().InBooks() || r.Code == Accepted {
		status, done.Code = "AP", Accepted
	}
	if r.Code == done.Code {
		return s.record(ctx, r, done)
	}
	key := fmt.Sprintf("response:%s:%d:%s", x.Key, x.Revision, status)
	content, err := s.compose(key, status, p, x)
	if cannot, ok := errors.AsType[*unwritable](err); ok {
		return s.record(ctx, r, Outcome{Failed, cannot.code, cannot.text})
	} else if err != nil {
		return err
	}
	_, err = s.Submissions.Submit(ctx, submit.Request{Partner: r.Partner, Key: key, Origin: "response",
		Body: bytes.NewReader(content), Size: int64(len(content))})
	switch refusal, refused := errors.AsType[*outbound.Refusal](err); {
	case refused && refusal.Code == outbound.CodeKeyReused: // an interrupted pass has submitted it
	case refused:
		return s.record(ctx, r, Outcome{Failed, NotSubmitted, refusal.Detail})
	case err != nil:
		return err
	}
	return s.record(ctx, r, done)
}
