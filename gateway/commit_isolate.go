package gateway

import (
	"context"
	"errors"
	"fmt"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/postgres/pgtx"
)

// maxLoggedFailures bounds the log lines about the unstorable documents of one plan.
const maxLoggedFailures = 100

// isolateOnFailure takes the result of a transaction that wrote pl. If the database rejected some of the documents, it
// marks their messages as failed and returns errRestart, so that the next attempt stores the outcome without them.
func (g *Gateway) isolateOnFailure(ctx context.Context, tx *pgtx.Tx, pl *plan, err error) error {
	if err == nil || errors.Is(err, errRestart) || errors.Is(err, pgtx.ErrUnknownCommit) || pgtx.IsMomentary(err) {
		return err
	}
	tx.End() // the search needs its locks and its connection
	if n := g.isolateFailure(ctx, pl, err); n > 0 {
		return fmt.Errorf("%d documents could not be stored: %w", n, errRestart)
	}
	return err
}

// isolateFailure finds the documents that the database rejects, marks their messages, and returns their number. It
// inserts each chunk in a savepoint and bisects the chunks that fail, in a transaction that is rolled back.
func (g *Gateway) isolateFailure(ctx context.Context, pl *plan, cause error) int {
	tx, err := g.beginFor(ctx, pl.in)
	if err != nil {
		return 0
	}
	defer tx.End()
	if pgtx.IsPermanent(cause) { // prepare the statements again, which tells a broken schema from a bad document
		tx.Check(tx.Conn.Conn().DeallocateAll(ctx))
	}
	type failure struct {
		p       *part
		message int
		err     error
	}
	var failures []failure
	tried, states := 0, map[string]bool{}
	var bisect func(docs []postedDocument) error
	bisect = func(docs []postedDocument) error {
		rejected, err := tx.Try(ctx, func() { g.queueDocuments(ctx, tx, docs) })
		if rejected == nil || err != nil || len(docs) == 0 {
			return err
		}
		if half := len(docs) / 2; half > 0 {
			return errors.Join(bisect(docs[:half]), bisect(docs[half:]))
		}
		d := docs[0]
		failures, states[pgtx.SQLState(rejected)] = append(failures, failure{d.r.p, d.MessageIndex, rejected}), true
		if len(failures) <= maxLoggedFailures {
			g.Log.Error("a document could not be stored",
				"partner", d.r.p.owner.ID, "message_id", d.MessageID, "message", d.r.p.ic.Messages[d.MessageIndex].Reference, "err", rejected)
		}
		return nil
	}
	err = g.eachDocumentChunk([]*plan{pl}, func(chunk []postedDocument, _ bool) error {
		tried += len(chunk)
		return bisect(chunk)
	})
	// If all of several documents fail for the same reason, the fault lies with the database, not with the documents.
	if err != nil || len(failures) == tried && tried > 1 && len(states) == 1 && !pgtx.IsPermanent(cause) {
		return 0
	}
	for _, f := range failures {
		invalid := pgtx.IsDataError(f.err)
		if !invalid {
			f.p.noteFailure(causeStorage, f.message, f.err)
		}
		f.p.markUnstorable(f.message, invalid)
	}
	return len(failures)
}

// markUnstorable rejects message i if the database found its content invalid, and otherwise makes it a dead letter.
func (p *part) markUnstorable(i int, invalid bool) {
	at := edi.Location{Offset: p.ic.Messages[i].Offset, Segment: 1}
	if invalid {
		p.results[i] = p.rejectMessage(i, &edi.Error{Code: "not-storable", Standard: "18", Severity: edi.SeverityError, Location: at,
			Text: "The message contains a value that cannot be stored."})
		return
	}
	p.results[i] = messageResult{status: dedup.DeadMsg}
	p.addFindings(i, []*edi.Error{{Code: "not-processed", Severity: edi.SeverityNote, Location: at,
		Text: "The message was stored, but an internal error prevented its processing."}})
}
