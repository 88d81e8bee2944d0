package source_test

import (
	"bytes"
	"compress/gzip"
	"context"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/edigw/edigw/bench/invoic"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/internal/testkit/wait"
	"github.com/edigw/edigw/internal/transport/source"
)

var acme = source.Spec{Partner: "acme"}

func equal[T any](t *testing.T, what string, want, got T) {
	t.Helper()
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("%s (-want +got):\n%s", what, diff)
	}
}

// edited returns r with old replaced in its body.
func edited(r *source.Record, old, replacement string) *source.Record {
	r.Body = bytes.ReplaceAll(r.Body, []byte(old), []byte(replacement))
	return r
}

func withHeaders(r *source.Record, pairs ...string) *source.Record {
	r.Headers = map[string]string{}
	for pair := range slices.Chunk(pairs, 2) {
		r.Headers[pair[0]] = pair[1]
	}
	return r
}

func TestRecordsTakeEffectInOrderAndShareTransactions(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	// The first record reaches the gateway last, so only the sequence can put it first.
	var others atomic.Int32
	r.Receive = func(ctx context.Context, d *gateway.Delivery) (*gateway.Receipt, error) {
		if strings.HasSuffix(d.Remote, "offset=0") {
			wait.Until(r.t, "later records are in the gateway", func() bool { return others.Load() >= 30 })
		}
		others.Add(1)
		return r.Gateway.Receive(ctx, d)
	}
	var records []*source.Record
	var want, dead []string
	for n := range 40 {
		records, want = append(records, invoice(n)), append(want, number(n))
		switch n {
		case 3, 20:
			records = append(records, invoice(n))
		case 10:
			dead = append(dead, fmt.Sprint(len(records), " payload-drift"))
			records = append(records, edited(invoice(n), "Sorte", "Marke"))
		case 15:
			records = append(records, &source.Record{Skip: true})
		}
	}
	p := r.consume(r.env(acme), records...)
	equal(t, "posted", want, r.posted())
	equal(t, "dead letters", dead, p.dead)
	equal(t, "the drift", []string{"source=in offset=12"}, r.column(`select remote from delivery where verdict = 'drift'`))
	if n := len(r.column(`select distinct xid::text from outbox where type = 'document.created'`)); n == len(want) {
		t.Errorf("%d documents took %d transactions", len(want), n)
	}

	// A rewind changes nothing.
	r.consume(r.env(acme), records...)
	equal(t, "posted after the rewind", want, r.posted())
	equal(t, "open alerts", []string{"1"}, r.column(`select count(*)::text from drift_alert where state = 'open'`))
}

func TestFirstOfTwoInvoicesWithOneNumberIsPosted(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.consume(r.env(acme), invoice(0), invoice(1), edited(invoice(2), number(2), number(1)), invoice(3))
	equal(t, "posted", []string{number(0), number(1), number(3)}, r.posted())
	equal(t, "interchanges", []string{"0", "1", "3"}, r.column(`select right(message_id, 1) from document order by 1`))
}

func TestPartitionsWithTheSameRecordsInOppositeOrderDoNotDeadlock(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	var forward, backward []*source.Record
	for n := range 8 {
		forward, backward = append(forward, invoice(n)), append(backward, invoice(7-n))
	}
	env := r.env(acme)
	var both sync.WaitGroup
	both.Go(func() { r.consume(env, forward...) })
	both.Go(func() { r.consume(env, backward...) })
	both.Wait()
	equal(t, "documents", 8, len(r.posted()))
}

func TestNothingOvertakesARecordThatIsRetried(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	var broken atomic.Bool
	broken.Store(true)
	r.Receive = func(ctx context.Context, d *gateway.Delivery) (*gateway.Receipt, error) {
		if broken.Load() && strings.HasSuffix(d.Remote, "offset=2") {
			return nil, gateway.ErrCrowded
		}
		return r.Gateway.Receive(ctx, d)
	}
	env := r.env(acme)
	env.SetPoisonAttempts(1)
	records := func() []*source.Record {
		return []*source.Record{invoice(0), invoice(1), invoice(2), invoice(2), invoice(3)}
	}
	p := newPartition(records()...)
	ctx, stop := context.WithCancel(t.Context())
	var consumer sync.WaitGroup
	consumer.Go(func() { env.Consume(ctx, p.records) })
	wait.Until(r.t, "the source is failing", func() bool { return env.Health().Failing })
	env.Healthy()
	equal(t, "failing although connected", true, env.Health().Failing)
	stop()
	consumer.Wait()
	equal(t, "acknowledged", []int{0, 1}, p.acked)
	equal(t, "posted", []string{number(0), number(1)}, r.posted())

	r.Receive = func(ctx context.Context, d *gateway.Delivery) (*gateway.Receipt, error) {
		if strings.HasSuffix(d.Remote, "offset=2") && broken.Swap(false) {
			return nil, gateway.ErrBusy
		}
		return r.Gateway.Receive(ctx, d)
	}
	r.consume(env, records()...)
	equal(t, "posted after recovery", []string{number(0), number(1), number(2), number(3)}, r.posted())
	equal(t, "failing after recovery", false, env.Health().Failing)
}

func TestBadRecordsAreStoredAndDoNotBlockLaterOnes(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.Receive = func(ctx context.Context, d *gateway.Delivery) (*gateway.Receipt, error) {
		if strings.HasSuffix(d.TransportID, ":m9") {
			panic("poison")
		}
		if strings.HasSuffix(d.TransportID, ":m8") {
			return nil, &pgconn.PgError{Code: "54000"}
		}
		return r.Gateway.Receive(ctx, d)
	}
	env := r.env(acme)
	env.SetPoisonAttempts(1)
	copyFailures := []error{errors.New("the broker is down"), outbox.ErrFinal}
	uncopied := &source.Record{Body: []byte("too large for the dead-letter topic"), DeadLetter: func(context.Context, []source.Header) error {
		err := copyFailures[0]
		copyFailures = copyFailures[1:]
		return err
	}}
	p := r.consume(env,
		&source.Record{Body: []byte("not EDI")},
		&source.Record{},
		edited(invoice(1), "UNZ+1", "UNZ+2"),
		edited(invoice(2), "9520001000010:14", "9520001000027:14"),
		&source.Record{Body: make([]byte, r.MaxBody+1)},
		withHeaders(&source.Record{Body: []byte(`{"id":"1","data":{}}`)}, "content-type", "application/cloudevents+json"),
		invoice(9),
		uncopied,
		invoice(8),
		invoice(3))
	equal(t, "dead letters", []string{"0 unreadable-interchange", "1 empty", "2 invalid-interchange", "3 sender-not-allowed",
		"4 too-large", "5 invalid-cloudevent", "6 processing-failed", "8 processing-failed"}, p.dead)
	equal(t, "remaining attempts to copy", 0, len(copyFailures))
	equal(t, "posted", []string{number(3)}, r.posted())
	equal(t, "stored payloads", []string{"0", "1", "2", "3", "4", "5", "6", "7", "8", "9"}, r.column(`
		select right(remote, 1) from delivery where payload_id is not null
		union all select right(origin, 1) from source_record order by 1`))

	_, err := r.pool.Exec(t.Context(), `
		insert into source (name, spec) values ('in', '{}');
		update source_record set received_at = now() - interval '91 days'`)
	r.check(errors.Join(err, r.store.Prune(t.Context())))
	equal(t, "kept while the source exists", []string{"invalid-cloudevent", "processing-failed", "processing-failed", "too-large"},
		r.column(`select reason from source_record order by 1`))
	_, err = r.pool.Exec(t.Context(), `delete from source`)
	r.check(errors.Join(err, r.store.Prune(t.Context())))
	equal(t, "kept without the source", []string{`partner "acme": message ID "m8"`, `partner "acme": message ID "m9"`},
		r.column(`select left(detail, 31) from source_record order by 1`))
}

func TestRejectedRecordWaitsForDiskSpace(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	checks := 0
	r.Gateway.NoRoom = func() error {
		if checks++; checks <= 2 {
			equal(t, "stored while the disk is full", []string{}, r.column(`select reason from source_record`))
			return &gateway.NoRoom{Volume: "database"}
		}
		return nil
	}
	env := r.env(source.Spec{Partners: []string{"bolt"}})
	env.SetPoisonAttempts(1)
	equal(t, "dead letters", []string{"0 unknown-partner"}, r.consume(env, invoice(0)).dead)
	equal(t, "checks of the disk", 3, checks)
}

func TestRecordBeyondTheQuarantineQuotaIsStillStored(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	foreign := func(n int) *source.Record {
		return &source.Record{Body: edited(invoice(n), "9520001000010:14", "9520001000027:14").Body}
	}
	r.consume(r.env(acme), foreign(0))
	_, err := r.pool.Exec(t.Context(), `update delivery set bytes = 1 << 30, received_at = now() + interval '1 day'`)
	r.check(err)
	r.consume(r.env(acme), foreign(1))
	if len(r.column(`select reason from source_record`))+len(r.column(`select remote from delivery where payload_id is not null`)) != 2 {
		t.Error("a record was acknowledged without being stored")
	}
}

func TestPartnerSelection(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	from := func(n int, sender string) *source.Record { return edited(invoice(n), "9520001000010:14", sender+":14") }
	var zipped bytes.Buffer
	z := gzip.NewWriter(&zipped)
	_, err := z.Write(invoice(5).Body)
	r.check(errors.Join(err, z.Close()))

	bySender := r.env(source.Spec{Partners: []string{"acme", "bolt", "calm"}})
	records := []*source.Record{invoice(0), from(1, "9520001000027"), from(2, "9520001000034"), from(3, "9520001000041"),
		{Body: []byte("not EDI")}, {Body: zipped.Bytes()}}
	want := []string{"2 partner-paused", "3 unknown-partner", "4 unreadable-interchange"}
	equal(t, "by sender", want, r.consume(bySender, records...).dead)
	r.consume(bySender, records[:5]...)
	equal(t, "rejected records, received twice", want, r.column(`select right(origin, 1) || ' ' || reason from source_record order by 1`))

	byHeader := r.env(source.Spec{Partners: []string{"acme", "bolt"}, PartnerHeader: "Partner"})
	equal(t, "by header", []string{"1 sender-not-allowed", "2 unknown-partner", "3 unknown-partner"}, r.consume(byHeader,
		withHeaders(invoice(6), "partner", " acme"), withHeaders(invoice(7), "partner", "bolt"),
		withHeaders(invoice(8), "partner", "van"), invoice(9)).dead)

	equal(t, "through a VAN", nil, r.consume(r.env(source.Spec{Partners: []string{"bolt", "van"}}), invoice(10)).dead)
	equal(t, "posted", []string{number(0), number(5), number(6), number(10)}, r.posted())

	_, err = r.env(source.Spec{Partner: "calm"}).Receive(t.Context(), from(11, "9520001000034"))
	if _, refused := errors.AsType[*source.RefusedError](err); err == nil || refused {
		t.Errorf("the record of a source's only partner must wait while it is paused, but got %v", err)
	}
}

func TestTransportKeyIsTheProducersID(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	anonymous := func(n int) *source.Record { return &source.Record{Body: invoice(n).Body} }
	structured := &source.Record{Body: fmt.Appendf(nil, `{"source":"/erp","id":"4","data_base64":%q}`,
		base64.StdEncoding.EncodeToString(invoice(4).Body))}
	r.consume(r.env(acme), anonymous(0), invoice(1),
		withHeaders(invoice(2), "ce_source", "/erp", "ce_id", "2"),
		withHeaders(invoice(3), "cloudevents_source", "/shop", "cloudevents_id", "2"),
		withHeaders(structured, "content-type", "application/cloudevents+json; charset=UTF-8"))
	// A recreated topic has other content at the same offsets.
	r.consume(r.env(source.Spec{Partner: "acme", IDHeader: "X-Id"}), invoice(5), withHeaders(invoice(6), "x-id", "six", "ce_id", "2"))
	equal(t, "keys", []string{"", "kafka:in:m1", "kafka:in:/erp 2", "kafka:in:/shop 2", "kafka:in:/erp 4", "", "kafka:in:six"},
		r.column(`select coalesce(transport_id, '') from delivery order by message_id`))
	equal(t, "documents", 7, len(r.posted()))

	reused := invoice(7)
	reused.ID = "m1"
	equal(t, "a reused ID", []string{"0 payload-drift"}, r.consume(r.env(acme), reused).dead)
}

func TestXMLIsAssignedToThePartnerInItsSBDH(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.applyPartners(`{kind: Partner, id: ubl, organisation: north, identifiers: [{qualifier: "14", id: "5412345000013"}]}`)
	wrapped := func(n int64) *source.Record {
		return &source.Record{Body: bytes.ReplaceAll(invoic.UBL(n, 1, nil), []byte(invoic.Sender), []byte("5412345000013"))}
	}
	bare := func(n int64) *source.Record {
		body := wrapped(n).Body
		return &source.Record{Body: body[bytes.Index(body, []byte("<Invoice ")):bytes.LastIndexByte(body, '\n')]}
	}
	p := r.consume(r.env(source.Spec{Partners: []string{"acme", "ubl"}}), wrapped(1), bare(2))
	equal(t, "dead letters", []string{"1 unknown-partner"}, p.dead)
	r.consume(r.env(source.Spec{Partners: []string{"ubl"}}), bare(3))
	equal(t, "documents", []string{"ubl " + number(1), "ubl " + number(3)},
		r.column(`select partner_id || ' ' || number from document order by number`))
}

func TestCloudEventTextIsEncodedInTheDeclaredCharacterSet(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.applyPartners(`{kind: Partner, id: ubl, organisation: north, identifiers: [{id: UBL}]}`)
	event := func(text string) *source.Record {
		body, err := json.Marshal(map[string]string{"id": fmt.Sprintf("%x", sha256.Sum256([]byte(text))), "data": text})
		r.check(err)
		return withHeaders(&source.Record{Body: body}, "content-type", "application/cloudevents+json")
	}
	text := func(n int, syntax, name string) string {
		return strings.NewReplacer("UNOC:3", syntax+":3", "Brennholm", name).Replace(string(invoice(n).Body))
	}
	p := r.consume(r.env(acme), event(text(1, "UNOC", "Müller")+"\n"+text(2, "UNOW", "Łódź")+text(3, "UNOD", "Łódź")),
		event(text(4, "UNOC", "Łódź")), &source.Record{Body: []byte(text(1, "UNOC", "M\xfcller"))})
	equal(t, "dead letters", []string{"1 invalid-cloudevent"}, p.dead)
	r.consume(r.env(source.Spec{Partner: "ubl"}), event(strings.NewReplacer(
		"UTF-8", "ISO-8859-1", "Brennholm", "Müller", invoic.Sender, "5412345000013").Replace(string(invoic.UBL(5, 1, nil)))))
	equal(t, "suppliers", []string{"Müller", "Łódź", "Łódź", "Müller"},
		r.column(`select substring(d::text from '(\w+) Feinkost') from document d order by number`))
}
