package gateway_test

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/format/formats"
	"github.com/edigw/edigw/internal/store/journal"
	"github.com/edigw/edigw/internal/testkit/mailtest"
	"github.com/edigw/edigw/partners"
)

const stockList, laterStockList = "item;quantity\n4711;12\n", "item;quantity\n4711;9\n"

func newUnparsedRig(t *testing.T) *rig {
	r := newRig(t)
	r.Formats = formats.All(nil)
	r.acceptUnparsed("acme")
	return r
}

func (r *rig) acceptUnparsed(partner string) {
	r.set(partner, noAddress, func(p *partners.Partner) { p.Types = append(slices.Clip(p.Types), "FILE") })
}

// wantFiles checks the bytes that are stored for the posted files, in the order of posting.
func (r *rig) wantFiles(want ...string) {
	r.t.Helper()
	var keys []string
	err := r.Pool.QueryRow(r.t.Context(), `select array(select message_id from document
		where class = 'generic' and message_type = 'FILE' and state = 'live' order by document_id)`).Scan(&keys)
	if err != nil {
		r.t.Fatal(err)
	}
	var got []string
	for _, key := range keys {
		ref := dedup.Ref{Partner: "acme", ID: key}
		stored, err := dedup.Load(r.t.Context(), r.Pool, []dedup.Ref{ref})
		if err != nil {
			r.t.Fatal(err)
		}
		v := stored[ref].Current()
		text, err := journal.ReadPayload(r.t.Context(), r.Pool, "acme", v.Payload.ID, v.Payload.Month, v.Offset, v.Length)
		if err != nil {
			r.t.Fatal(err)
		}
		got = append(got, string(text))
	}
	if !slices.Equal(got, want) || r.events("document.created") < len(want) {
		r.t.Errorf("posted %q with %d events, want %q", got, r.events("document.created"), want)
	}
}

// deliverParts delivers a multipart message as the AS4 transport does.
func (r *rig) deliverParts(id string, parts ...string) *gateway.Receipt {
	r.t.Helper()
	text := strings.Join(parts, "")
	d := &gateway.Delivery{Transport: "as4", Partner: r.Partner("acme"), TransportID: "as4:us:" + id, Payload: edi.Bytes([]byte(text)),
		SHA256: sha(strings.Join(parts, "|") + "service"), Render: render}
	for i := range parts[1:] {
		d.Parts = append(d.Parts, int64(len(strings.Join(parts[:i+1], ""))))
	}
	receipt, err := r.Receive(r.t.Context(), d)
	if err != nil {
		r.t.Fatal(err)
	}
	return receipt
}

func TestUnparsedFileIsDeduplicatedByItsTransportID(t *testing.T) {
	t.Parallel()
	r := newUnparsedRig(t)
	first := r.must("monday", stockList, gateway.First, gateway.ToldAccepted, "T1 I1b")
	if body := string(first.Rendered.Body); strings.Contains(body, `"acknowledgement"`) || strings.Contains(body, `"findings"`) {
		t.Errorf("the receipt is %s", body)
	}
	again := r.must("monday", stockList, gateway.Duplicate, gateway.ToldAccepted, "T3 I2")
	if string(again.Rendered.Body) != string(first.Rendered.Body) {
		t.Errorf("the duplicate got %s", again.Rendered.Body)
	}
	r.must("tuesday", stockList, gateway.First, gateway.ToldAccepted, "T1 I1b")
	r.must("tuesday", laterStockList, gateway.Drift, gateway.ToldDrift, "T6")
	r.wantFiles(stockList, stockList)

	if got := r.decide(gateway.ProcessPayload); got.Posted != 1 {
		t.Errorf("ruling %+v", got)
	}
	r.must("tuesday", laterStockList, gateway.Duplicate, gateway.ToldAccepted, "T3 I2")
	r.must("monday", laterStockList, gateway.Drift, gateway.ToldDrift, "T6")
	r.decide(gateway.RejectPayload)
	r.wantFiles(stockList, stockList, laterStockList)
}

func TestUnparsedFileWithoutAReliableID(t *testing.T) {
	t.Parallel()
	r := newUnparsedRig(t)
	r.must("", stockList, gateway.First, gateway.ToldAccepted, "I1b")
	r.must("", laterStockList, gateway.First, gateway.ToldAccepted, "I1b")
	r.must("", stockList, gateway.Duplicate, gateway.ToldAccepted, "I2")

	r.policy(func(p *partners.Policy) { p.TransportID, p.ControlReference = "unreliable", "unreliable" })
	r.must("constant", stockList, gateway.First, gateway.ToldAccepted, "T1 I1b")
	r.must("constant", laterStockList, gateway.First, gateway.ToldAccepted, "T6 I1b")
	r.must("constant", stockList, gateway.Duplicate, gateway.ToldAccepted, "T3 I2")
	r.wantFiles(stockList, laterStockList, stockList, laterStockList)
}

func TestUnparsedFileNeedsTheOptIn(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.Formats = formats.All(nil)
	const remedy = "adds FILE to"
	if got := r.must("T", stockList, gateway.First, gateway.ToldUnreadable, "T1"); !strings.Contains(string(got.Rendered.Body), remedy) {
		t.Errorf("no remedy in %s", got.Rendered.Body)
	}
	r.must("", laterStockList, gateway.First, gateway.ToldUnreadable, "T1")

	r.acceptUnparsed("acme")
	r.must("T", stockList, gateway.First, gateway.ToldAccepted, "T3 I1b")
	r.must("", laterStockList, gateway.First, gateway.ToldAccepted, "I1b")
	damaged := interchange("REF1", message{number: "R-1"})[20:]
	if got := r.must("U", damaged, gateway.First, gateway.ToldUnreadable, "T1"); strings.Contains(string(got.Rendered.Body), remedy) {
		t.Errorf("a misleading remedy in %s", got.Rendered.Body)
	}
	r.wantFiles(stockList, laterStockList)
}

func TestUnparsedContainersAreStoredAsReceived(t *testing.T) {
	t.Parallel()
	r := newUnparsedRig(t)
	files := []string{string(mailtest.Gzip([]byte(stockList))), string(mailtest.Workbook()),
		string(mailtest.ZIP(mailtest.Member{Name: "stock.csv", Content: []byte(stockList + "4712;3.50\n")}))}
	for _, file := range files {
		r.must("", file, gateway.First, gateway.ToldAccepted, "I1b")
	}
	r.wantFiles(files...)
}

func TestEachPartOfAMessageIsAnUnparsedFile(t *testing.T) {
	t.Parallel()
	r := newUnparsedRig(t)
	const prices = "item;price\n4711;3.50\n"
	invoice := interchange("REF1", message{number: "R-1"})
	for _, c := range []struct {
		id     string
		parts  []string
		answer gateway.Answer
		posted int
	}{
		{"1", []string{stockList, prices}, gateway.ToldAccepted, 2},
		{"1", []string{stockList, prices}, gateway.ToldAccepted, 0},
		{"2", []string{stockList, invoice[20:]}, gateway.ToldUnreadable, 0},
		{"3", []string{invoice, stockList}, gateway.ToldAccepted, 1}, // the list is an attachment of the invoice
		{"1", []string{laterStockList, prices}, gateway.ToldDrift, 0},
	} {
		if got := r.deliverParts(c.id, c.parts...); got.Answer != c.answer || got.Posted != c.posted {
			t.Errorf("%q posted %d: %s", c.parts, got.Posted, got.Rendered.Body)
		}
	}
	r.decide(gateway.ProcessPayload)
	r.wantFiles(stockList, prices, laterStockList)
}

func TestUnparsedFileIsPostedByTheDeferredWorker(t *testing.T) {
	t.Parallel()
	r := newUnparsedRig(t)
	r.deferring()
	r.must("monday", stockList, gateway.First, gateway.ToldDeferred, "T1 I1b")
	r.must("tuesday", stockList, gateway.First, gateway.ToldDeferred, "T1 I1b")
	r.works(2)
	r.wantFiles(stockList, stockList)
}

func TestUnparsedFileBelongsToTheHubThatSentIt(t *testing.T) {
	t.Parallel()
	r := newUnparsedRig(t)
	r.set("bolt", noAddress, func(p *partners.Partner) { p.SpeaksFor = []string{"acme"} })
	if got, err := r.deliver("bolt", "T", stockList); err != nil || got.Answer != gateway.ToldUnreadable {
		t.Errorf("without the hub's own opt-in: %+v, %v", got, err)
	}
	r.acceptUnparsed("bolt")
	if _, err := r.deliver("bolt", "T", stockList); err != nil || r.count(`select count(*) from document where partner_id = 'bolt'`) != 1 {
		t.Errorf("the hub has no document: %v", err)
	}
}

func TestUnparsedXMLBelongsToTheSenderInItsSBDH(t *testing.T) {
	t.Parallel()
	r := newUnparsedRig(t)
	r.MaySpeakFor = (&partners.Directory{}).MaySpeakFor
	r.acceptUnparsed("bolt")
	const stock = `<StandardBusinessDocument xmlns="http://www.unece.org/cefact/namespaces/StandardBusinessDocumentHeader">` +
		`<StandardBusinessDocumentHeader><Sender><Identifier>0088:9520001000010</Identifier></Sender></StandardBusinessDocumentHeader>` +
		`<Stock xmlns="urn:example"/></StandardBusinessDocument>`
	if got, err := r.deliver("bolt", "1", stock); err != nil || got.Answer != gateway.ToldSenderNotAllowed {
		t.Errorf("from a stranger: %+v, %v", got, err)
	}
	r.set("bolt", noAddress, func(p *partners.Partner) { p.SpeaksFor = []string{"acme"} })
	if _, err := r.deliver("bolt", "2", stock); err != nil {
		t.Fatal(err)
	}
	r.wantFiles(stock)

	r.set("acme", noAddress, func(p *partners.Partner) { p.Active = false })
	_, err := r.deliver("bolt", "3", stock)
	if paused, ok := errors.AsType[*gateway.Paused](err); !ok || paused.Partner != "acme" {
		t.Errorf("for a paused supplier: %v", err)
	}
	r.set("acme", noAddress, func(p *partners.Partner) { p.Active, p.Testing = true, true })
	if got, err := r.deliver("bolt", "3", stock); err != nil || got.Answer != gateway.ToldAccepted || r.events("document.created") != 1 {
		t.Errorf("for a supplier in testing: %+v, %v, with %d events", got, err, r.events("document.created"))
	}
}
