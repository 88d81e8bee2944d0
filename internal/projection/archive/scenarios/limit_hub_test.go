package scenarios_test

import (
	"bytes"
	"compress/gzip"
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/store/journal"
	"github.com/edigw/edigw/internal/testkit/mailtest"
	"github.com/edigw/edigw/partners"
)

const limitedGLN, otherGLN, hubGLN, unknownGLN = "9520001000010", "9520004000017", "9520003000018", "9520005000016"

// newSharedHubRig has a hub for one partner with a limit of 40 days and one without.
func newSharedHubRig(t *testing.T) *rig {
	r := newLimitRig(t, "at_most: 40d")
	specs, err := partners.Reader{}.Read("", []byte(`kind: Partner
id: van
organisation: north
identifiers: [{qualifier: "14", id: "`+hubGLN+`"}]
speaks_for: [acme, other]
---
kind: Partner
id: other
organisation: north
identifiers: [{qualifier: "14", id: "`+otherGLN+`"}]
`))
	r.must(err)
	r.change(func(ctx context.Context, tx pgx.Tx) error {
		_, err := r.store.Apply(ctx, tx, specs)
		return err
	})
	r.must(r.directory.Load(t.Context()))
	return r
}

func TestALimitCoversAReusedTransportIDOnlyWithASoleSender(t *testing.T) {
	t.Parallel()
	r := newSharedHubRig(t)
	reuse := func(name, firstSender, file string, choice gateway.Choice) {
		r.deliverAsHub(name, r.compressedInterchanges(firstSender))
		r.deliverAsHub(name, file)
		r.deliverAsHub(name, file) // a retry has its own journal row
		d := gateway.Decision{Choice: choice, By: r.operator(), Reason: "other", Note: "The hub reused an ID."}
		r.must(r.Pool.QueryRow(t.Context(), `select alert_id from drift_alert where state = 'open'`).Scan(&d.Alert))
		_, err := r.gateway.Decide(t.Context(), d)
		r.must(err)
		if r.count(`drift_alert where state = 'awaiting_approval'`) > 0 {
			_, err = r.gateway.Approve(t.Context(), d.Alert, gateway.Person{Name: "ben", Role: "admin"})
			r.must(err)
		}
	}
	reuse("deleted rejected", limitedGLN, r.compressedInterchanges(limitedGLN, limitedGLN), gateway.RejectPayload)
	reuse("deleted processed", limitedGLN, r.compressedInterchanges(limitedGLN), gateway.ProcessPayload)
	// Under each of the following IDs, exactly one stored file is not the limited partner's alone.
	reuse("first of the hub", hubGLN, r.compressedInterchanges(limitedGLN), gateway.RejectPayload)
	reuse("kept unreadable", limitedGLN, "This is no document.", gateway.RejectPayload)
	reuse("kept other", limitedGLN, r.compressedInterchanges(otherGLN), gateway.RejectPayload)
	for _, sender := range []string{otherGLN, hubGLN, unknownGLN} {
		reuse("kept "+sender, limitedGLN, r.compressedInterchanges(limitedGLN, sender), gateway.RejectPayload)
	}
	r.work()
	r.days(42)
	r.purge()

	for rows, want := range map[string]int{
		`payload where partner_id = 'van'`:                                                 6,
		`archive_pack, unnest(items) where partner_id = 'van'`:                             6,
		`payload join delivery using (partner_id, payload_id) where filename like 'kept%'`: 5,
		`delivery where filename like 'deleted%'`:                                          0,
	} {
		if got := r.count(rows); got != want {
			t.Errorf("%d rows in %s, want %d", got, rows, want)
		}
	}
}

func TestALimitSparesHubFilesThatMayBeAnotherSenders(t *testing.T) {
	t.Parallel()
	r := newSharedHubRig(t)
	r.deliverAsHub("kept unreadable", "This is no document.")
	r.deliverAsHub("deleted single", r.compressedInterchanges(limitedGLN))
	senders := []string{limitedGLN, otherGLN, hubGLN, unknownGLN}
	for _, first := range senders {
		for _, second := range senders {
			fate := "kept "
			if first == limitedGLN && second == limitedGLN {
				fate = "deleted "
			}
			r.deliverAsHub(fate+first+second, r.compressedInterchanges(first, second))
		}
	}
	r.work()
	r.exec(`delete from delivery where partner_id = 'other'`) // as under a short period for deliveries
	r.days(42)
	r.purge()

	// A hub stores a gzip file only if a part has no other owner. For the other three, it has just a journal row.
	const kept = 13
	for rows, want := range map[string]int{
		`payload where partner_id = 'van'`:                     kept,
		`archive_pack, unnest(items) where partner_id = 'van'`: kept,
		`payload where partner_id = 'acme'`:                    0,
		`delivery where filename like 'deleted%'`:              0,
		`delivery where partner_id = 'van' and seq = 2`:        3,
	} {
		if got := r.count(rows); got != want {
			t.Errorf("%d rows in %s, want %d", got, rows, want)
		}
	}
}

func TestALimitSparesHubFilesWithUnreadContent(t *testing.T) {
	t.Parallel()
	r := newSharedHubRig(t)
	r.gateway.Later = &journal.Batch{Pool: r.Pool, Log: r.gateway.Log}
	zipWith := func(name, content string) string {
		return string(mailtest.ZIP(mailtest.Member{Name: "advice.edi", Content: []byte(r.interchanges(limitedGLN))},
			mailtest.Member{Name: name, Content: []byte(content)}))
	}
	for name, file := range map[string]string{
		"deleted two advices": zipWith("second.edi", r.interchanges(limitedGLN)),
		"deleted empty":       zipWith("done.txt", "\n"),
		"kept table":          zipWith("other.csv", "invoice;total\nRE-1;1200.00 EUR\n"),
		"kept letter":         zipWith("letter.txt", "We have moved to a new office.\n"),
		"kept trailing text":  zipWith("second.edi", r.interchanges(limitedGLN)+"\nA note from another supplier\n"),
		"kept untagged":       zipWith("second.edi", r.interchanges(limitedGLN)),
	} {
		r.deliverAsHub(name, file)
		r.deliverAsHub(name, file) // a retry has its own journal row
	}
	r.deliverAsHub("kept omitted attachment", r.interchanges(limitedGLN), func(d *gateway.Delivery) { d.AddAttachments = func() {} })
	r.gateway.Later.Flush(t.Context())
	r.work()
	r.exec(`update delivery set detail = '' where filename = 'kept untagged'`) // as release 0.6 stored it
	r.days(42)
	r.purge()

	for rows, want := range map[string]int{
		`payload where partner_id = 'van'`:                                                          5,
		`archive_pack, unnest(items) where partner_id = 'van'`:                                      5,
		`payload where payload_id in (select payload_id from delivery where filename like 'kept%')`: 5,
		`payload where partner_id = 'acme'`:                                                         0,
		`delivery where filename like 'deleted%'`:                                                   0,
	} {
		if got := r.count(rows); got != want {
			t.Errorf("%d rows in %s, want %d", got, rows, want)
		}
	}
}

// compressedInterchanges returns a gzip file with one despatch advice of each sender.
func (r *rig) compressedInterchanges(senders ...string) string {
	var file bytes.Buffer
	w := gzip.NewWriter(&file)
	_, err := w.Write([]byte(r.interchanges(senders...)))
	r.must(err)
	r.must(w.Close())
	return file.String()
}

func (r *rig) interchanges(senders ...string) string {
	var file strings.Builder
	for _, sender := range senders {
		r.received++
		body := fmt.Sprintf(despatchBody, r.received)
		fmt.Fprintf(&file, "UNB+UNOC:3+%s:14+9520002000019:14+%s+R%d'UNH+1+%sUNT+%d+1'UNZ+1+R%[3]d'",
			sender, r.Now().UTC().Format("060102:1504"), r.received, body, strings.Count(body, "'")+1)
	}
	return file.String()
}

func (r *rig) deliverAsHub(name, file string, options ...func(*gateway.Delivery)) {
	r.t.Helper()
	d := &gateway.Delivery{Transport: "http", Partner: r.directory.Partner("van"),
		Payload: edi.Bytes([]byte(file)), SHA256: sum(file), Received: r.Now(), Filename: name,
		TransportID: dedup.TransportKey("http", "north", name),
		Render: func(*gateway.Receipt) (gateway.Rendered, error) {
			return gateway.Rendered{Status: 201, ContentType: "text/plain", Body: []byte("receipt")}, nil
		}}
	for _, set := range options {
		set(d)
	}
	_, err := r.gateway.Receive(r.t.Context(), d)
	r.must(err)
}
