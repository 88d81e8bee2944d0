package source_test

import (
	"strings"
	"testing"
	"time"

	"github.com/edigw/edigw/internal/store/stagekey"
	"github.com/edigw/edigw/internal/testkit/mailtest"
	"github.com/edigw/edigw/internal/transport/source"
)

// endedStage gives acme a testing stage that lasted from two days ago until an hour ago, and returns a time in it.
func (r *rig) endedStage() time.Time {
	r.t.Helper()
	_, err := r.pool.Exec(r.t.Context(), `
		update partner_revision set applied_at = now() - interval '2 days' where revision = 1;
		update partner set live_since = now() - interval '1 hour' where partner_id = 'acme'`)
	r.check(err)
	r.check(r.directory.Load(r.t.Context()))
	return time.Now().Add(-2 * time.Hour)
}

func TestRecordsFromTheTestingStageAreNotPostedLater(t *testing.T) {
	t.Parallel()
	for _, partner := range []string{"acme", "van"} {
		r := newRig(t)
		during := r.endedStage()
		var records []*source.Record
		for n, queued := range []time.Time{during, time.Now(), {}, during.AddDate(0, 0, -7)} {
			record := invoice(n + 1)
			record.ID, record.Queued = "", queued
			records = append(records, record)
		}
		r.consume(r.env(source.Spec{Partner: partner}), records...)
		equal(t, "posted", []string{number(2), number(3), number(4)}, r.posted())
		equal(t, "kept", []string{stagekey.SentInTesting}, r.column(`select reason from source_record`))
	}
}

func TestEmailFromTheTestingStageIsNotPostedByAssigningIt(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.applyPartners(strings.Replace(configuration, "types: [INVOIC]", "types: [INVOIC, CII-INVOICE]", 1))
	during, env := r.endedStage(), r.env(source.Spec{Partner: "acme"})
	email := invoiceEmail()
	result, err := r.ReceiveMail(t.Context(), env.Spec, email, "acme", during)
	if r.check(err); result.Unresolved == nil || result.Unresolved.Reason != stagekey.SentInTesting || len(r.posted()) > 0 {
		t.Fatalf("posted %v, with the result %+v", r.posted(), result.Unresolved)
	}
	_, err = r.ReceiveMail(t.Context(), env.Spec, email, "acme", time.Now())
	r.check(err)
	equal(t, "posted", []string{"RE-1"}, r.posted())
}

func invoiceEmail() []byte {
	return []byte("From: a@acme.example\r\nMIME-Version: 1.0\r\n" + string(mailtest.File("invoice.xml", cii("RE-1"))))
}

// A partner that is created for an unknown sender starts in testing, although the email is usually a real invoice.
func TestEmailThatIsAssignedInTestingCanStillBePosted(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	arrived, spec := time.Now().Add(-time.Minute), r.env(source.Spec{Partner: "acme"}).Spec
	r.applyPartners("kind: Partner\nid: dune\norganisation: north\nstage: testing\n")
	result, err := r.ReceiveMail(t.Context(), spec, invoiceEmail(), "dune", arrived)
	if r.check(err); result.Unresolved == nil || result.Unresolved.Reason != stagekey.SentInTesting || len(r.posted()) > 0 {
		t.Fatalf("posted %v, with the result %+v", r.posted(), result.Unresolved)
	}
	r.change(r.directory.Store.GoLive("dune", 1, nil))
	r.check(r.directory.Load(t.Context()))
	result, err = r.ReceiveMail(t.Context(), spec, invoiceEmail(), "dune", arrived)
	if r.check(err); result.Unresolved != nil {
		t.Errorf("the email is still listed: %v", result.Unresolved)
	}
	equal(t, "posted", []string{"RE-1"}, r.posted())
}
