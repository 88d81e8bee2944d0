package originals_test

import (
	"crypto/sha256"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/as2"
	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/edifact"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/store/journal"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/internal/testkit"
	"github.com/edigw/edigw/internal/testkit/mailtest"
	"github.com/edigw/edigw/internal/testkit/pdftest"
	"github.com/edigw/edigw/internal/testkit/webtest"
)

// receiveParts delivers a multipart message as the AS4 transport does.
func (r *rig) receiveParts(partner string, parts ...string) {
	r.T.Helper()
	text := strings.Join(parts, "")
	d := &gateway.Delivery{Transport: "as4", Partner: r.Directory.Partner(partner), TransportID: "as4:north:" + uuid.NewString(),
		Payload: edi.Bytes([]byte(text)), SHA256: sha256.Sum256([]byte(text)), Received: time.Now(), Render: webtest.Rendered}
	for i := range parts {
		d.Evidence = append(d.Evidence, journal.Exhibit{Name: fmt.Sprint("part-", i+1), Body: edi.Bytes(nil)})
		if i > 0 {
			d.Parts = append(d.Parts, int64(len(strings.Join(parts[:i], ""))))
		}
	}
	_, err := r.Gateway.Receive(r.T.Context(), d)
	r.must(err)
}

// receiveAS2 sends acme's files as the parts of one AS2 message, and reports whether the MDN is positive.
func (r *rig) receiveAS2(id string, files ...file) bool {
	r.T.Helper()
	var body strings.Builder
	for _, f := range files {
		fmt.Fprintf(&body, "--b\r\nContent-Type: application/octet-stream; name=%q\r\n\r\n%s\r\n", f.Name, f.Text)
	}
	g := r.Gateway
	server := httptest.NewServer(&as2.Handler{ByName: r.Directory.ByAS2, Receive: g.Receive, Leads: edifact.Leads,
		Spool: &gateway.Spool{Dir: r.T.TempDir()}, Now: g.Now, Log: slog.New(slog.NewTextHandler(r.T.Output(), nil))})
	defer server.Close()
	request, err := http.NewRequestWithContext(r.T.Context(), http.MethodPost, server.URL, strings.NewReader(body.String()+"--b--\r\n"))
	r.must(err)
	for name, value := range map[string]string{"AS2-From": "ACME", "AS2-To": "NORTH", "Message-ID": "<" + id + "@acme.example>",
		"Disposition-Notification-To": "edi@acme.example", "Content-Type": "multipart/related; boundary=b"} {
		request.Header.Set(name, value)
	}
	response, err := server.Client().Do(request)
	r.must(err)
	defer response.Body.Close()
	mdn, err := io.ReadAll(response.Body)
	r.must(err)
	return strings.Contains(string(mdn), "; processed\r\n")
}

func newFilesRig(t *testing.T) *rig {
	r := newRig(t)
	r.MustApply(strings.NewReplacer("id: north\n", "id: north\nas2: {names: [NORTH]}\n",
		"name: ACME\n", "name: ACME\nfour_eyes: off\ntypes: [INVOIC, FILE]\nas2: {names: [ACME], signature: optional}\n",
	).Replace(webtest.Configuration))
	r.subscribe(outbox.Spec{})
	return r
}

func TestPartOfAMessageIsDeliveredAlone(t *testing.T) {
	r := newRig(t)
	r.subscribe(outbox.Spec{})
	one := func(n int) string { return interchange(fmt.Sprint(n), invoic(1, n)) + "\r\n" }
	xml, err := os.ReadFile(testkit.Root(t, "docs/examples/fattura.xml"))
	r.must(err)
	const json, csv = `{"route":"x"}`, "sku;price\n1;2\n"
	pdf := string(pdftest.PDF{}.Bytes())
	for _, c := range []struct {
		name, sender string
		parts, want  []string
	}{
		{"before CSV", "acme", []string{one(1), csv}, []string{"-1.edi", one(1)}},
		{"behind JSON", "acme", []string{json, one(2)}, []string{"-2.edi", one(2)}},
		{"XML before text", "acme", []string{string(xml), "Delivery note attached\n"}, []string{".xml", string(xml)}},
		{"beside a PDF", "acme", []string{one(3), pdf, csv}, []string{"-3.edi", one(3)}},
		{"two files", "acme", []string{one(4), "Invoices\n" + one(5)}, []string{"-4.edi", one(4), "-5.edi", "Invoices\n" + one(5)}},
		{"through a hub", "bolt", []string{json, one(6), csv}, []string{"-6.edi", one(6)}},
		{"through a hub, beside a PDF", "bolt", []string{pdf, one(7), csv}, []string{"-7.edi", one(7)}},
	} {
		r.receiveParts(c.sender, c.parts...)
		r.expect(c.name, c.want...)
	}

	r.receiveParts("acme", one(8), csv)
	r.MustExec(`delete from evidence where name = '` + gateway.PartEndsExhibit + `'`)
	r.expect("stored by an earlier release", "-8.edi", strings.TrimSpace(one(8)))
}

func TestEveryPartOfAnAS2MessageWithoutADocumentIsDelivered(t *testing.T) {
	r := newFilesRig(t)
	const stock = "item;quantity\n4711;12\n"
	prices := file{"prices.csv", "item;price\n4711;3.50\n"}
	archive := file{"stock.zip", string(mailtest.ZIP(mailtest.Member{Name: "stock.csv", Content: []byte(stock)}))}
	packed := file{"stock.gz", string(mailtest.Gzip([]byte(stock)))}
	scan := file{"scan.pdf", string(pdftest.PDF{}.Bytes())}
	invoice := interchange("1", invoic(1, 1))
	for i, c := range []struct {
		name        string
		files, want []file
	}{
		{"ZIP archive", []file{archive, prices}, []file{archive, prices}},
		{"gzip", []file{prices, packed}, []file{prices, packed}},
		{"PDF", []file{prices, scan}, []file{prices, scan}},
		{"equal bytes", []file{{"north.csv", stock}, {"south.csv", stock}}, []file{{"north.csv", stock}, {"south.csv", stock}}},
		{"attachment of a document", []file{{"invoice.zip", zipped(t, invoice)}, prices}, []file{{"1.edi", invoice}}},
		{"part that cannot pass", []file{archive, {"data.bin", strings.Repeat("\x01\x02\x03\x80", 50)}}, nil},
	} {
		var want []string
		for _, f := range c.want {
			want = append(want, "-"+f.Name, f.Text)
		}
		for range 2 { // the retry posts nothing
			if positive := r.receiveAS2(fmt.Sprint(i), c.files...); positive != (want != nil) {
				t.Errorf("%s: positive MDN is %t", c.name, positive)
			}
		}
		r.expect(c.name, want...)
	}
}

func TestTransportDriftIsDeliveredUnderItsOwnNames(t *testing.T) {
	r := newFilesRig(t)
	process := func() {
		t.Helper()
		alert := uuid.MustParse(r.One(`select alert_id::text from drift_alert where state = 'open'`))
		_, err := r.Gateway.Decide(t.Context(), gateway.Decision{Alert: alert, Choice: gateway.ProcessPayload, Reason: "number_reused",
			By: gateway.Person{Name: "anna", Role: "operator"}})
		r.must(err)
	}
	r.receiveAS2("1", file{"monday.csv", "a;1\n"})
	r.receiveAS2("1", file{"tuesday.csv", "a;2\n"})
	r.expect("the first file", "-monday.csv", "a;1\n")
	process()
	r.expect("one file", "-tuesday.csv", "a;2\n")

	packed := string(mailtest.Gzip([]byte("a;3\n")))
	r.receiveAS2("1", file{"stock.gz", packed}, file{"prices.csv", "a;4\n"}, file{"", "a;5\n"})
	process()
	r.expect("several parts", "-stock.gz", packed, "-prices.csv", "a;4\n", ".dat", "a;5\n")
}
