package source_test

import (
	"bytes"
	"errors"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/testkit/mailtest"
	"github.com/edigw/edigw/internal/transport/source"
)

// hubOfCalm makes van the hub of the paused partner too.
var hubOfCalm = strings.Replace(configuration, "speaks_for: [acme]", "speaks_for: [acme, calm]", 1)

func invoiceOfCalm(n int) *source.Record {
	return edited(invoice(n), "9520001000010:14", "9520001000034:14")
}

func TestPausedSupplierDoesNotBlockThePartitionOfItsHub(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.applyPartners(hubOfCalm)
	env := r.env(source.Spec{Partner: "van"})
	equal(t, "dead letters", []string{"0 partner-paused"}, r.consume(env, invoiceOfCalm(0), invoice(1)).dead)
	equal(t, "kept", []string{source.ReasonPartnerPaused}, r.column(`select reason from source_record`))

	r.applyPartners(strings.Replace(hubOfCalm, "state: paused\n", "state: active\n", 1))
	r.consume(env, invoiceOfCalm(0))
	equal(t, "posted", []string{number(1), number(0)}, r.posted())
}

func TestFilesAndEmailsOfAPausedPartnerStayInTheSource(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.applyPartners(hubOfCalm)
	shared, hub := r.env(source.Spec{Partners: []string{"acme", "calm"}}), r.env(source.Spec{Partner: "van"})
	file := func(env *source.Env, n int) error {
		_, err := env.Receive(t.Context(), &source.Record{Reader: bytes.NewReader(invoiceOfCalm(n).Body), Size: -1})
		return err
	}
	attempts := func() []error {
		email := mailtest.Mail("a@calm.example", "Invoice", mailtest.File("invoice.edi", invoiceOfCalm(2).Body))
		return []error{file(shared, 0), file(hub, 1), shared.StoreMail(t.Context(), email, "calm")}
	}
	for i, err := range attempts() {
		if err == nil || errors.As(err, new(*source.RefusedError)) {
			t.Errorf("attempt %d must be repeated later, but got %v", i, err)
		}
	}
	equal(t, "kept", []string{"0"}, r.column(`select count(*)::text from source_record`))

	r.applyPartners(strings.Replace(hubOfCalm, "state: paused\n", "state: active\n", 1))
	r.check(errors.Join(attempts()...))
	equal(t, "posted", []string{number(0), number(1), number(2)}, r.posted())
}

func TestFileOfAPausedPartnerIsKeptIfItsServerRemovedIt(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.applyPartners(hubOfCalm)
	content := invoiceOfCalm(0).Body
	_, err := r.env(source.Spec{Partner: "van"}).Receive(t.Context(), source.RemovedFile(content))
	if !errors.As(err, new(*source.RefusedError)) {
		t.Errorf("got %v", err)
	}
	equal(t, "kept", []string{string(content)}, r.column(`select convert_from(payload, 'LATIN1') from source_record`))
}

func TestUnparsedFileNeedsASourceThatNamesItsPartner(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.applyPartners(strings.Replace(configuration, "types: [INVOIC]", "types: [INVOIC, FILE]", 1))
	stock := func(id string) *source.Record {
		return &source.Record{Body: []byte("item;quantity\n4711;12\n"), ID: id}
	}
	equal(t, "shared", []string{"0 unreadable-interchange"}, r.consume(r.env(source.Spec{Partners: []string{"acme", "bolt"}}), stock("1")).dead)
	equal(t, "own", nil, r.consume(r.env(source.Spec{Partners: []string{"acme"}}), stock("1"), stock("1"), stock("2")).dead)
	equal(t, "posted", []string{"FILE", "FILE"}, r.column(`select message_type from document`))
}
