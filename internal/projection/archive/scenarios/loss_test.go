//go:build integration

package scenarios_test

import (
	"archive/zip"
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/projection/archive"
	"github.com/edigw/edigw/internal/retention/purge"
	"github.com/edigw/edigw/internal/store/journal"
	"github.com/edigw/edigw/partners"
)

// allow sets the message types of acme, and its retention, which must not be empty.
func (r *rig) allow(types, retention string) {
	r.configure(retention + "}\ntypes: [" + types + "]\nreading: {")
}

func (r *rig) interchange(reference, body string) original {
	return original{dedup.Ref{Partner: "acme", ID: "unb:9520001000010:14:9520002000019:14:" + reference},
		fmt.Sprintf("UNB+UNOC:3+9520001000010:14+9520002000019:14+%s+%s'UNH+1+%sUNT+%d+1'UNZ+1+%[2]s'",
			r.Now().UTC().Format("060102:1504"), reference, body, strings.Count(body, "'")+1)}
}

func (r *rig) send(transportID, text string, evidence ...journal.Exhibit) {
	r.t.Helper()
	_, err := r.gateway.Receive(r.t.Context(), &gateway.Delivery{Transport: "http", Partner: r.directory.Partner("acme"),
		Payload: edi.Bytes([]byte(text)), SHA256: sum(text), Received: r.Now(), Evidence: evidence,
		TransportID: dedup.TransportKey("http", "north", transportID),
		Render:      func(*gateway.Receipt) (gateway.Rendered, error) { return gateway.Rendered{Status: 201}, nil }})
	r.must(err)
}

func TestOriginalsOutlastTheirPayloadsWithoutAnArchive(t *testing.T) {
	t.Parallel()
	r := newRig(t, "", "")
	r.allow("DESADV, IFTFCC", "grace: 7d")
	const pdf = "%PDF-1.4\nInvoice RE-7, EUR 100.00\n%%EOF\n"
	despatch := func(n int) original { return r.interchange(fmt.Sprint("D", n), fmt.Sprintf(despatchBody, n)) }
	zipped := func(o original, files ...string) string {
		var b bytes.Buffer
		z := zip.NewWriter(&b)
		for i, text := range append([]string{o.text}, files...) {
			w, err := z.Create([]string{"advice.edi", "invoice.pdf"}[i])
			r.must(err)
			_, err = io.WriteString(w, text)
			r.must(err)
		}
		r.must(z.Close())
		return b.String()
	}
	freight := r.interchange("F1", "IFTFCC:D:96A:UN'BGM+780+FR-1+9'DTM+137:20261127:102'MOA+39:100'")
	rejected := r.interchange("I1", fmt.Sprintf(invoiceBody, 1))
	r.send("1", freight.text)
	r.send("2", rejected.text)
	inContainer, withAttachment, alone, plain := despatch(3), despatch(4), despatch(5), despatch(6)
	r.send("3", zipped(inContainer, pdf))
	r.send("4", withAttachment.text, journal.Exhibit{Name: "part-2-invoice.pdf", MediaType: "application/pdf", Body: edi.Bytes([]byte(pdf))})
	r.send("5", zipped(alone))
	r.send("6", plain.text)
	if generic, despatches := r.count("document where class = 'generic'"), r.count("document where class = 'despatch'"); generic != 1 || despatches != 4 {
		t.Fatalf("%d generic documents and %d despatch advices were posted", generic, despatches)
	}
	r.days(130)
	r.purge()
	r.expect(true, freight, rejected, inContainer, withAttachment, alone, plain)
}

func TestOriginalsOfEveryClassAreKeptByDefault(t *testing.T) {
	t.Parallel()
	r := newRig(t, "", "")
	r.configure("grace: 7d}\ntypes: [INVOIC, DESADV, ORDERS, ORDRSP, ORDCHG, RECADV, IFTMIN]\ndocuments: {opt_in: [order]")
	var all []original
	for i, head := range []string{"INVOIC:D:96A:UN'BGM+380", "DESADV:D:96A:UN'BGM+351", "ORDERS:D:96A:UN'BGM+220", "ORDRSP:D:96A:UN'BGM+231",
		"ORDCHG:D:96A:UN'BGM+230", "RECADV:D:96A:UN'BGM+632", "IFTMIN:D:96A:UN'BGM+610"} {
		body := fmt.Sprintf("%s+N-%d+9'DTM+137:20261127:102'NAD+SU+9520001000010::9'NAD+BY+9520002000019::9'", head, i)
		switch head[:6] {
		case "INVOIC":
			body = fmt.Sprintf(invoiceBody, i+1)
		case "ORDERS", "ORDRSP", "ORDCHG":
			body += "LIN+1++9520000001018:EN'QTY+21:1'UNS+S'"
		}
		all = append(all, r.interchange(fmt.Sprint("C", i), body))
		r.send(fmt.Sprint(i), all[i].text)
	}
	if n := r.count("document"); n != len(all) {
		t.Fatalf("%d of %d documents were posted", n, len(all))
	}
	for _, days := range []int{130, 3889} {
		r.days(days)
		r.purge()
		r.expect(true, all...)
	}
}

// Release 0.9 moved its cursor past the originals that were no invoices, without copying them.
func TestPayloadBehindTheSweepIsCopiedBeforeItIsDeleted(t *testing.T) {
	t.Parallel()
	r := newRig(t, "", "")
	despatch := r.deliver("acme", despatchBody, "")
	r.days(89)
	if r.purge(); r.count("archive_pack") != 1 || r.count("payload") != 1 {
		t.Fatal("the payload must have been swept, and not yet deleted")
	}
	r.exec(`delete from archive_chunk; delete from archive_pack`)
	r.days(41)
	if r.purge(); r.count("payload") > 0 {
		t.Error("the payload is left")
	}
	r.expect(true, despatch)
}

func TestInvoiceAcceptedAfterTheSweepIsKept(t *testing.T) {
	t.Parallel()
	r := newRig(t, "", "")
	r.allow("DESADV", "acknowledgements: 30d")
	invoice := r.invoice()
	r.days(40)
	r.purge()
	r.configure("acknowledgements: 30d")
	replayed, err := r.gateway.Replay(t.Context(), gateway.Letter{Partner: "acme", MessageID: invoice.ID}, r.operator(), false)
	if r.must(err); replayed.Posted != 1 {
		t.Fatalf("replay: %+v", replayed)
	}
	for _, days := range []int{90, 400} {
		r.days(days)
		r.purge()
		r.expect(true, invoice)
	}
}

func TestCopyMadeByAReplayIsFoundAfterItsKeyIsPurged(t *testing.T) {
	t.Parallel()
	r := newRig(t, "", "")
	r.invoice()
	r.allow("DESADV", "grace: 7d")
	changed := r.interchange("X1", strings.Replace(fmt.Sprintf(invoiceBody, 1), "20261127", "20261128", 1))
	r.send("x", changed.text)
	first := r.payloadID(changed)
	r.days(2)
	r.configure("")
	replayed, err := r.gateway.Replay(t.Context(), gateway.Letter{Partner: "acme", MessageID: changed.ID}, r.operator(), false)
	if r.must(err); replayed.Held != 1 || r.payloadID(changed) == first {
		t.Fatalf("replay: %+v", replayed)
	}
	for _, days := range []int{88, 2} { // the two payloads are swept in different runs
		r.days(days)
		r.purge()
	}
	r.exec(`delete from inbox; delete from payload`)
	r.expect(true, changed)
}

func TestProcessedTransportDriftIsFoundAndHeldByItsMessage(t *testing.T) {
	t.Parallel()
	for _, archivedWhileHeld := range []bool{false, true} {
		t.Run(fmt.Sprint("archived while held: ", archivedWhileHeld), func(t *testing.T) {
			t.Parallel()
			r := newRig(t, t.TempDir(), "originals: 600d")
			r.send("same", r.interchange("A1", fmt.Sprintf(invoiceBody, 1)).text)
			second := r.interchange("A2", fmt.Sprintf(invoiceBody, 2))
			r.send("same", second.text)
			if r.days(2); archivedWhileHeld {
				r.work()
			}
			var alert uuid.UUID
			r.must(r.Pool.QueryRow(t.Context(), `select alert_id from drift_alert`).Scan(&alert))
			_, err := r.gateway.Decide(t.Context(), gateway.Decision{Alert: alert, Choice: gateway.ProcessPayload, By: r.operator(),
				Reason: "other", Note: "The partner reused an ID."})
			r.must(err)
			_, err = r.gateway.Approve(t.Context(), alert, gateway.Person{Name: "ben", Role: "admin"})
			if r.must(err); r.count("document") != 2 {
				t.Fatal("the second invoice was not posted")
			}
			for _, days := range []int{130, 330} {
				r.days(days)
				r.purge()
				r.expect(true, second)
			}
			r.hold(second)
			r.days(200)
			r.purge()
			r.expect(true, second)
		})
	}
}

func TestLongerPayloadPeriodKeepsArchivedOriginals(t *testing.T) {
	t.Parallel()
	r := newRig(t, "", "originals: 200d")
	invoice := r.invoice()
	r.days(130)
	r.purge()
	r.configure("originals: 200d, payloads: 3650d")
	r.days(100)
	r.purge()
	r.expect(true, invoice)
}

func TestRemovingTheOriginalsPeriodWaitsForTheGracePeriod(t *testing.T) {
	t.Parallel()
	r := newRig(t, "", "originals: 5000d")
	r.configure("")
	for _, want := range []partners.Days{5000, 4026} {
		r.days(4)
		all, err := r.store.Retentions(t.Context())
		r.must(err)
		if got := archive.PolicyOf(all, "acme", false).Period; got != want.Duration() {
			t.Errorf("%s: originals are kept for %s, want %s", r.Clock, got, want)
		}
	}
}

func TestNothingIsArchivedIntoAnEmptyMountPoint(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(t.TempDir(), "volume")
	r := newRig(t, dir, "")
	r.must(os.Mkdir(dir, 0o700))
	archived := r.invoice()
	r.work()
	r.must(errors.Join(os.Rename(dir, dir+".unmounted"), os.Mkdir(dir, 0o700)))
	r.Advance(time.Hour)
	fresh := r.invoice()
	r.days(130)
	if err := drain(t.Context(), r.worker("one")); !errors.Is(err, archive.ErrUnavailable) {
		t.Errorf("the pass: %v", err)
	}
	if report := r.tryPurge(); report.State != purge.Failed || r.count("payload") != 2 {
		t.Errorf("the purge ended as %s and left %d payloads", report.State, r.count("payload"))
	}
	r.must(errors.Join(os.RemoveAll(dir), os.Rename(dir+".unmounted", dir)))
	r.purge()
	if r.expect(true, archived, fresh); r.count("payload") > 0 {
		t.Error("payloads are left")
	}
}

func TestADamagedPackDoesNotStopAnExport(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	r := newRig(t, dir, "")
	lost := r.payloadID(r.invoice())
	r.work()
	r.days(130)
	r.purge()
	stored := r.invoice()
	r.work()
	for _, pack := range files(t, dir, ".zip") {
		flip(t, pack)
	}
	r.days(1)
	intact := r.invoice()
	r.work()
	exported := r.exportedFiles()
	for name, o := range map[string]original{"/acme_RE-2.edi": stored, "/acme_RE-3.edi": intact} {
		if exported[r.payloadID(o).String()+name] != o.text {
			t.Errorf("%s is not in the export", name)
		}
	}
	if got := strings.Fields(exported[archive.MissingName]); len(got) != 3 || got[0] != lost.String() || got[1] != "altered" {
		t.Errorf("missing: %q, want only %s", got, lost)
	}
}

func TestALongerPeriodNeverDeletesOriginalsSooner(t *testing.T) {
	periods := []partners.Days{1, 30, 89, 90, 91, 730, 4026, 5000}
	kept := func(payloads, originals partners.Days) partners.Days {
		return archive.OriginalsPeriod(partners.RetentionSpec{Payloads: payloads, Originals: originals})
	}
	for _, payloads := range []partners.Days{60, 730} {
		if got := kept(payloads, 0); got != 4026 {
			t.Errorf("with payloads of %s, originals are kept for %s", payloads, got)
		}
	}
	for i, longer := range periods[1:] {
		for _, other := range append(periods, 0) {
			if kept(longer, other) < kept(periods[i], other) || kept(other, longer) < kept(other, periods[i]) {
				t.Errorf("raising a period to %s deletes sooner if the other is %s", longer, other)
			}
		}
	}
}
