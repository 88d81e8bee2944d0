package respond

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/doc/docnumber"
	"github.com/edigw/edigw/internal/outbound"
	"github.com/edigw/edigw/internal/payables/payment"
	"github.com/edigw/edigw/internal/projection"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/internal/transport/submit"
	"github.com/edigw/edigw/partners"
)

// Job is the name of the projection.
const Job = "responses"

// Origin is the outbound.Description.Origin of a response.
const Origin = "rejection"

// A process works on a response for at most workTimeout, so it has stopped before another takes over the lease.
const (
	leaseTerm   = 40 * time.Second
	workTimeout = 30 * time.Second
)

// Responder sends the requested responses. Every gateway runs one.
type Responder struct {
	Pool        *pgxpool.Pool
	Payments    *payment.Store
	Submissions *submit.Service
	ERP         Handovers
}

// Handovers is the part of erp.Store that a Responder uses.
type Handovers interface {
	HasOtherEntry(ctx context.Context, document uuid.UUID) (bool, error)
}

// Enabled reports whether a partner has opted in.
func (s *Responder) Enabled(partner string) bool {
	return notifies(s.Submissions.Directory.Partner(partner))
}

func notifies(p *partners.Partner) bool { return p != nil && p.Send.NotifyRejection }

// Pass handles one due response, and reports whether there was one. After an error, that response waits for the end of
// its lease, and does not hold up the others.
func (s *Responder) Pass(ctx context.Context) (more bool, err error) {
	r, err := s.claim(ctx)
	if r == nil {
		return false, err
	}
	guard, err := projection.NewGuard(ctx, s.Pool, Job)
	if err != nil {
		return false, err
	}
	guard.Timeout = workTimeout
	invoice := []projection.Document{{Subject: projection.Received, Partner: r.Partner, ID: r.Document}}
	return true, guard.Each(ctx, invoice, func(ctx context.Context, _ []projection.Document) error {
		return s.handle(ctx, r)
	})
}

func (s *Responder) handle(ctx context.Context, r *Response) error {
	if r.content != nil && r.Outbound == nil { // an earlier pass may have ended just after the submission
		m, err := s.Submissions.Store.Repeated(ctx, r.Partner, r.submission, false, sha256.Sum256(r.content))
		if err != nil {
			return err
		}
		if m != nil {
			r.Outbound = &m.ID
		}
	}
	list, err := s.load(ctx, r.Partner, r.Document)
	if err != nil {
		return err
	}
	p := s.Submissions.Directory.Partner(r.Partner)
	enabled := notifies(p)
	switch {
	case len(list) == 0, !payment.Assessed(list[0].Stored):
		return s.drop(ctx, r)
	case r.Outbound != nil && list[0].Live && !list[0].rejected():
		return s.record(ctx, r, Outcome{Submitted, Contradiction, "The invoice was accepted after its rejection had been submitted " +
			"for sending. Contact the supplier, who may otherwise issue it again."})
	case r.Outbound != nil:
		return s.record(ctx, r, Outcome{State: Submitted})
	case !enabled && r.Code == "", r.State == None && !list[0].Live:
		return s.drop(ctx, r)
	case !enabled:
		return s.record(ctx, r, Outcome{Withdrawn, SwitchedOff, "The partner is no longer notified of rejections."})
	case expectsResponse(&list[0].Document) && list[0].Live && !list[0].rejected():
		return s.reportProgress(ctx, r, p, list[0])
	case r.Code == Accepted && list[0].Live:
		return s.record(ctx, r, Outcome{Withheld, Accepted, "The supplier has been sent an acceptance, which is final. Ask it for a credit note."})
	}
	e, err := s.evidence(ctx, p, list[0])
	if err != nil {
		return err
	}
	if o, ok := decide(e); !ok {
		return s.record(ctx, r, o)
	}
	return s.submit(ctx, r, p, e.invoice)
}

func (s *Responder) submit(ctx context.Context, r *Response, p *partners.Partner, x invoice) (err error) {
	if r.content == nil || p.Send.Test {
		// A replacement has the key of its predecessor.
		r.submission = fmt.Sprintf("rejection:%s:%d", x.Key, x.Revision)
		r.content, err = s.compose(r.submission, statusRejected, p, x)
		if cannot, ok := errors.AsType[*unwritable](err); ok {
			return s.record(ctx, r, Outcome{Failed, cannot.code, cannot.text})
		} else if err != nil {
			return err
		}
	}
	if frozen, err := s.freeze(ctx, r); err != nil {
		return err
	} else if !frozen {
		return s.release(ctx, r)
	}
	result, err := s.Submissions.Submit(ctx, submit.Request{Partner: r.Partner, Key: r.submission, Origin: Origin,
		Body: bytes.NewReader(r.content), Size: int64(len(r.content))})
	if refusal, ok := errors.AsType[*outbound.Refusal](err); ok {
		return s.record(ctx, r, Outcome{Failed, NotSubmitted, refusal.Detail})
	} else if err != nil {
		return err
	}
	r.Outbound = &result.Message.ID
	return s.record(ctx, r, Outcome{State: Submitted})
}

// compose writes the response that is submitted under key.
func (s *Responder) compose(key, status string, p *partners.Partner, x invoice) ([]byte, error) {
	if p.Send.Test {
		return nil, &unwritable{NotSubmitted, "The partner has send.test set, so the response would be test data. Remove the setting."}
	}
	digest := sha256.Sum256([]byte(key))
	return write(&notice{number: fmt.Sprintf("R%X", digest[:8]), at: s.Submissions.Store.Now().UTC(), status: status,
		invoice: &x.Document, reason: reasonOf(x), send: &p.Send})
}

// load returns those of a partner's documents that exist.
func (s *Responder) load(ctx context.Context, partner string, ids ...uuid.UUID) ([]invoice, error) {
	stored, err := documents.Headers(ctx, s.Pool, partner, ids)
	if err != nil {
		return nil, err
	}
	list, docs := make([]invoice, len(stored)), make([]*documents.Stored, len(stored))
	for i := range stored {
		docs[i] = &stored[i]
	}
	statuses, err := s.Payments.Of(ctx, docs...)
	for i, d := range docs {
		list[i] = invoice{d, statuses[d.ID]}
	}
	return list, err
}

func (s *Responder) evidence(ctx context.Context, p *partners.Partner, x invoice) (*evidence, error) {
	forms := docnumber.IndexForms(x.Number)
	alike := func(number string) bool {
		return slices.ContainsFunc(docnumber.IndexForms(number), func(form string) bool { return slices.Contains(forms, form) })
	}
	// Read before the documents, so that one that is accepted meanwhile is seen in at least one of the two.
	review, err := dedup.InReview(ctx, s.Pool, p.ID)
	if err != nil {
		return nil, err
	}
	e := &evidence{invoice: x, inReview: review.All}
	for number := range review.Numbers {
		e.inReview = e.inReview || alike(number)
	}

	if e.inERP, err = s.ERP.HasOtherEntry(ctx, x.ID); err != nil {
		return nil, err
	}

	found := map[string][]uuid.UUID{}
	var b pgx.Batch
	documents.QueueCandidates(&b, forms, func(_ int, c *documents.Candidate) {
		owner := s.Submissions.Directory.Partner(c.Partner)
		if c.ID != x.ID && !c.Test && msgtype.ClassOf(c.Class).Payable && alike(c.Number) &&
			(owner == nil || owner.Organisation == p.Organisation) && !slices.Contains(found[c.Partner], c.ID) {
			found[c.Partner] = append(found[c.Partner], c.ID)
		}
	})
	if err := s.Pool.SendBatch(ctx, &b).Close(); err != nil {
		return nil, fmt.Errorf("find the documents with the same number: %w", err)
	}
	for partner, ids := range found {
		list, err := s.load(ctx, partner, ids...)
		if err != nil {
			return nil, err
		}
		e.namesakes = append(e.namesakes, list...)
	}
	slices.SortFunc(e.namesakes, func(a, b invoice) int { return bytes.Compare(a.ID[:], b.ID[:]) })
	return e, nil
}
