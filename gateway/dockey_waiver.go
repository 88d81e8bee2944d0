package gateway

import (
	"context"
	"fmt"
	"slices"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/doc/checks"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/format/segments"
	"github.com/edigw/edigw/internal/inbound/doccheck"
)

// A partner's checks may reject a document that was posted before they were tightened. A repeat of it must still be
// absorbed: a rejection would tell the partner that a posted invoice was not. The rejection is therefore waived when
// an unlocked read suggests a repeat, and reinstated if the document key check then does not absorb the message.

// errRejectionReinstated restarts a delivery after a waived rejection has been reinstated.
var errRejectionReinstated = fmt.Errorf("a rejected document turned out not to be a duplicate: %w", errRestart)

// noteWaivable records that only the partner's checks reject message i, and the findings to report if that is waived.
func (p *part) noteWaivable(i int, found []*edi.Error) {
	if p.errs[i] == nil { // the interchange is rejected as a whole
		return
	}
	if p.waivable == nil {
		p.waivable = map[int][]*edi.Error{}
	}
	p.waivable[i] = slices.DeleteFunc(slices.Clone(found), func(e *edi.Error) bool {
		return checks.Of(p.owner.Policy.Checks, e.Code) == checks.Off
	})
}

// formerlyGeneric returns the generic form of a message that its mapper rejects, if it could have been posted in that
// form before its type was mapped for the partner. Otherwise it returns nil.
func formerlyGeneric(p *part, i int, b *edi.Body) *model.Document {
	if !msgtype.WasGeneric(p.ic.Messages[i].Type.Type) {
		return nil
	}
	d, _ := segments.Generic(p.ic, i, b)
	return d
}

// waiversPerBatch bounds the document keys that are read at once.
const waiversPerBatch = 10_000

// waiveRejections waives the rejection of messages that seem to repeat a posted document. It reads without locks, once for all
// the given interchanges.
func (g *Gateway) waiveRejections(ctx context.Context, in *deliveryState, parts ...*part) error {
	var list []doccheck.Rejected
	var partOf []*part // parallel to list
	for _, p := range parts {
		if !p.waiversChecked && len(p.waivable) > 0 {
			checked := g.toCheck(p)
			for i := range p.waivable {
				list = append(list, doccheck.Rejected{Interchange: &checked, Index: i})
				partOf = append(partOf, p)
			}
		}
	}
	for batch := range slices.Chunk(list, waiversPerBatch) {
		if err := g.findRepeats(ctx, in, batch); err != nil {
			return err
		}
	}
	for k, w := range list {
		if w.Repeats {
			partOf[k].swapFindings(w.Index, dedup.Posted)
		}
	}
	for _, p := range parts {
		p.waiversChecked = true
	}
	return nil
}

func (g *Gateway) findRepeats(ctx context.Context, in *deliveryState, list []doccheck.Rejected) error {
	release, err := g.acquire(ctx, in, lookupConn)
	if err != nil {
		return err
	}
	defer release()
	return doccheck.FindRepeats(ctx, g.Pool, checkHost{g}, list)
}

// swapFindings sets the status of message i, and switches between its findings as rejected and as waived.
func (p *part) swapFindings(i int, status dedup.Fate) {
	p.results[i].status = status
	p.errs[i], p.waivable[i] = p.waivable[i], p.errs[i]
}

// reinstateRejections rejects the waived messages that the document key check did not absorb. If there are any, the
// delivery starts again.
func (r *result) reinstateRejections() error {
	if r.p == nil || len(r.p.waivable) == 0 {
		return nil
	}
	var err error
	reinstate := func(i int) {
		if _, waived := r.p.waivable[i]; waived {
			r.p.swapFindings(i, dedup.RefusedMsg)
			delete(r.p.waivable, i)
			err = errRejectionReinstated
		}
	}
	for _, i := range r.posts {
		reinstate(int(i))
	}
	for _, i := range r.checked.Held {
		reinstate(i)
	}
	return err
}
