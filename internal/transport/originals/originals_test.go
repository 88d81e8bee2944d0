package originals_test

import (
	"archive/zip"
	"encoding/base64"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/uuid"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/format/codec"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/internal/store/stableid"
	"github.com/edigw/edigw/internal/testkit"
)

// expect delivers, and compares the files with pairs of a name without its ID, and the content.
func (r *rig) expect(step string, pairs ...string) {
	r.T.Helper()
	var got []string
	for _, f := range r.deliver() {
		got = append(got, f.Name[len(uuid.Nil.String()):], f.Text)
	}
	if diff := cmp.Diff(pairs, got); diff != "" {
		r.T.Errorf("%s (-want +got):\n%s\n%s", step, diff, r.One(`
			select coalesce(string_agg(failure, ' '), '') from (select failure from subscription_stream union select failure from subscription_event) as f`))
	}
}

// event returns the ID of the document.created event of invoice n.
func (r *rig) event(n string) uuid.UUID {
	return uuid.MustParse(r.One(`select event_id::text from outbox where type = 'document.created' and body ->> 'number' = 'RE-` + n + `'`))
}

func zipped(t *testing.T, text string) string {
	var b strings.Builder
	w := zip.NewWriter(&b)
	f, err := w.CreateHeader(&zip.FileHeader{Name: "invoice.edi", Method: zip.Store})
	if err == nil {
		_, err = f.Write([]byte(text))
	}
	if err := errors.Join(err, w.Close()); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

func TestOriginalIsTheBusinessFile(t *testing.T) {
	r := newRig(t)
	r.subscribe(outbox.Spec{Partners: []string{"north"}})
	one := func(reference string, n int) string { return interchange(reference, invoic(1, n)) }
	xml, err := os.ReadFile(testkit.Root(t, "docs/examples/fattura.xml"))
	r.must(err)
	email := "From: a@acme.example\r\nTo: b@north.example\r\nSubject: Invoice\r\nMIME-Version: 1.0\r\nContent-Type: application/edifact\r\n" +
		"Content-Transfer-Encoding: base64\r\n\r\n" + base64.StdEncoding.EncodeToString([]byte(one("7", 7))) + "\r\n"
	marked, bannered := "\xef\xbb\xbf"+one("1", 1)+"\r\n", "Daily invoices\n"+one("2", 2)+"\n\x1a"
	invalid := strings.Replace(invoic(2, 10), "UNT+14", "UNT+15", 1)
	for _, c := range []struct {
		name, sender, text string
		want               []string
	}{
		{"byte order mark and line break", "acme", marked, []string{"-1.edi", marked}},
		{"duplicate", "acme", marked, nil},
		{"drift", "acme", one("1", 99), nil},
		{"surrounding text", "acme", bannered, []string{"-2.edi", bannered}},
		{"several interchanges", "acme", "UNA:+.? '" + one("3", 3) + "\n" + one("1", 1) + "\n" + one("4", 4) + "\n",
			[]string{"-3.edi", "UNA:+.? '" + one("3", 3), "-4.edi", one("4", 4)}},
		{"through a hub", "bolt", "\n" + one("5", 5) + "\n", []string{"-5.edi", "\n" + one("5", 5) + "\n"}},
		{"ZIP archive", "acme", zipped(t, one("6", 6)), []string{"-6.edi", one("6", 6)}},
		{"email", "acme", email, []string{"-7.edi", one("7", 7)}},
		{"path in the reference", "acme", one(`../a"b`, 8), []string{"-___a_b.edi", one(`../a"b`, 8)}},
		{"partly accepted", "acme", interchange("9", invoic(1, 9), invalid), []string{"-9.rewritten.edi", one("9", 9)}},
		{"completed", "acme", interchange("9", invoic(1, 9), invoic(2, 10)), []string{"-9.rewritten.edi", interchange("9", invoic(2, 10))}},
		{"test interchange", "acme", strings.Replace(one("11", 11), "0914+11'", "0914+11++++++1'", 1), nil},
		{"XML", "acme", string(xml), []string{".xml", string(xml)}},
	} {
		r.Receive(c.sender, "", c.text)
		r.expect(c.name, c.want...)
	}
}

func TestUnknownFormatIsDeliveredWhole(t *testing.T) {
	r := newRig(t)
	r.subscribe(outbox.Spec{})
	text := interchange("1", invoic(1, 1)) + "\n"
	r.Receive("acme", "", text)
	r.Gateway.Formats = []codec.Format{{Name: "whole", Leads: func([]byte) bool { return true },
		Split: func(p *edi.Payload, _ int64, _ codec.Reading) (*edi.Interchange, error) {
			return &edi.Interchange{Syntax: "whole", Length: p.Size()}, nil
		}}}
	r.MustExec(`update delivery set filename = '..\stock list.CSV'`)
	r.expect("a file", "-stock_list.csv", text)
}

func TestPostingThatSpansBatchesIsOneFile(t *testing.T) {
	r := newRig(t)
	r.subscribe(outbox.Spec{})
	var messages []string
	for n := 1; n <= 130; n++ {
		messages = append(messages, invoic(n, n))
	}
	r.Receive("acme", "", interchange("1", messages...))
	r.expect("the interchange", "-1.edi", interchange("1", messages...))
	r.MustExec(`update subscription_stream set event_id = '` + r.event("50").String() + `'`)
	r.expect("from a cursor within the posting")
}

func TestBackfillAndResendDeliverWholePostings(t *testing.T) {
	r := newRig(t)
	first, second := interchange("1", invoic(1, 1), invoic(2, 2)), interchange("2", invoic(1, 3), invoic(2, 4))
	r.Receive("acme", "", first)
	r.subscribe(outbox.Spec{Partners: []string{"north"}})
	r.expect("before the backfill")
	var queued int64
	if r.must(r.change(outbox.Backfill("translator", time.Time{}, &queued))); queued != 1 {
		t.Errorf("%d events were queued, want 1", queued)
	}
	r.expect("backfill", "-1.edi", first)

	var members []uuid.UUID
	for id := range strings.FieldsSeq(r.One(`select string_agg(stable_id::text, ' ') from outbox where type = 'document.created'`)) {
		members = append(members, uuid.MustParse(id))
	}
	r.must(r.change(outbox.Resend("translator", "acme", r.event("2"))))
	if got, want := r.deliver(), []file{{stableid.OfSet(members).String() + "-1.edi", first}}; !cmp.Equal(got, want) {
		t.Errorf("resend: got %v, want %v", got, want)
	}

	r.Receive("acme", "", second)
	r.must(r.change(outbox.Resend("translator", "acme", r.event("4"))))
	r.expect("resend before the delivery", "-2.edi", second)
	if sent := r.One(`select sum(sent)::text from subscription_stream`); sent != "3" {
		t.Errorf("%s files were sent, want 3", sent)
	}
}

func TestFiltersOmitOriginals(t *testing.T) {
	r := newRig(t)
	r.configure("types: [INVOIC, CONTRL]\n")
	r.subscribe(outbox.Spec{Partners: []string{"acme"}, SkipAcknowledgements: true})
	const contrl = "UNH+1+CONTRL:D:3:UN'UCI+9+9520002000019:14+9520001000010:14+7'UNT+3+1'"
	mixed := interchange("2", strings.Replace(contrl, "UCI+9", "UCI+8", 1), invoic(2, 1))
	r.Receive("acme", "", interchange("1", contrl))
	r.Receive("bolt", "", strings.ReplaceAll(interchange("3", invoic(1, 2)), "9520001000010", "9520001000027"))
	r.Receive("acme", "", mixed)
	if posted := r.One(`select count(*)::text from document`); posted != "4" {
		t.Fatalf("%s documents were posted, want 4", posted)
	}
	r.expect("filtered", "-2.edi", mixed)
}

func TestPurgedOriginalIsParkedWithAllItsDocuments(t *testing.T) {
	r := newRig(t)
	r.subscribe(outbox.Spec{})
	r.Receive("acme", "", interchange("1", invoic(1, 1), invoic(2, 2)))
	r.MustExec(`delete from payload`)
	r.Receive("acme", "", interchange("2", invoic(1, 3), invoic(2, 4)))
	r.expect("after the purge", "-2.edi", interchange("2", invoic(1, 3), invoic(2, 4)))
	for n, want := range map[string]string{"1": "failed", "2": "failed", "3": "delivered", "4": "delivered"} {
		got, err := r.Services.Subscriptions.Handovers(t.Context(), "acme", []uuid.UUID{r.event(n)})
		if err != nil || len(got) != 1 || got[0].State != want {
			t.Errorf("invoice %s: got %+v (%v), want %s", n, got, err, want)
		}
	}
}

func TestInterruptedDeliveryToAReplacedFolderIsParked(t *testing.T) {
	r := newRig(t)
	r.subscribe(outbox.Spec{})
	text := interchange("1", invoic(1, 1))
	r.Receive("acme", "", text)
	r.folder.Hook = func(point string) {
		if point == "original noted" {
			panic("interrupted")
		}
	}
	r.expect("interrupted")
	r.folder.Hook = nil
	r.must(os.RemoveAll(filepath.Join(r.folder.Root, "translator")))
	r.expect("in another folder")
	var parked int64
	if r.must(r.change(outbox.ResendAll("translator", "", &parked))); parked != 1 {
		t.Fatalf("%d events were parked, want 1", parked)
	}
	r.expect("resent", "-1.edi", text)
}

func TestSuspendedProcessDeliversNoSecondFile(t *testing.T) {
	for _, point := range []string{"original staged", "original noted"} {
		t.Run(point, func(t *testing.T) {
			r := newRig(t)
			r.subscribe(outbox.Spec{})
			text := interchange("1", invoic(1, 1))
			r.Receive("acme", "", text)
			r.folder.Hook = func(reached string) {
				if reached == point {
					r.folder.Hook = nil
					r.expect("by the process that takes over", "-1.edi", text)
				}
			}
			r.AwaitFeed()
			piece, err := r.streams.Source().Take(t.Context(), "acme", time.Minute)
			if r.must(err); piece.Do(t.Context()) == nil {
				t.Error("the suspended process kept its lease")
			}
			r.expect("afterwards")
		})
	}
}

func TestSubscriptionToOriginalsRefusesOtherSettings(t *testing.T) {
	r := newRig(t)
	r.subscribe(outbox.Spec{})
	folder := &outbox.FolderSpec{Name: "in"}
	for _, c := range []struct {
		key  string
		spec outbox.Spec
	}{
		{"originals", outbox.Spec{Name: "translator", Folder: folder}},
		{"originals", outbox.Spec{Name: "other", Originals: true, Kafka: &outbox.KafkaSpec{}}},
		{"types", outbox.Spec{Name: "other", Originals: true, Types: []string{"payment.*"}, Folder: folder}},
		{"webhook.include_document", outbox.Spec{Name: "other", Originals: true, Webhook: &outbox.WebhookSpec{IncludeDocument: true}}},
	} {
		err := r.change(outbox.Put(c.spec, new(bool)))
		if fault, ok := errors.AsType[*outbox.SpecFault](err); !ok || fault.Key != c.key {
			t.Errorf("%+v: got %v, want a fault in %s", c.spec, err, c.key)
		}
	}
}
