package reporting_test

import (
	"cmp"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/apiserver"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/format/formats"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/store/journal"
	"github.com/edigw/edigw/internal/testkit/webtest"
)

var addresses = map[string]string{"acme": "9520001000010", "bolt": "9520001000027", "cove": "9520001000034"}

// site is a gateway whose clock the test sets. The clock advances by a millisecond with every ID.
type site struct {
	*webtest.Rig
	clock      time.Time
	sentOn     string
	references int
	pending    []func()
}

// newSite returns a site whose clock shows 09:00 UTC on the day that lies the given time back. With less than
// 24 hours, that time could be in the future.
func newSite(t *testing.T, back time.Duration) *site {
	s := &site{Rig: webtest.New(t), clock: time.Now().UTC().Add(-back).Truncate(24 * time.Hour).Add(9 * time.Hour)}
	s.sentOn = time.Now().UTC().Format("060102")
	s.Handler = apiserver.New(s.Services).Router(nil)
	s.MustApply("kind: Partner\nid: cove\nname: =Cove\norganisation: north\nidentifiers: [{qualifier: \"14\", id: \"9520001000034\"}]\n")
	s.Gateway.Formats, s.Gateway.Now = formats.All(nil), s.now
	s.Gateway.NewID = func() uuid.UUID {
		s.clock = s.clock.Add(time.Millisecond)
		id, at := uuid.Must(uuid.NewV7()), journal.IDAt(s.clock)
		copy(id[:6], at[:])
		return id
	}
	return s
}

func (s *site) now() time.Time { return s.clock }

func (s *site) tomorrow(do func()) { s.pending = append(s.pending, do) }

func (s *site) nextDay() {
	s.clock = s.clock.AddDate(0, 0, 1)
	for _, do := range s.pending {
		do()
	}
	s.pending = nil
}

func (s *site) reference() string {
	s.references++
	return fmt.Sprint(s.references)
}

func (s *site) send(partner, text string) { s.T.Helper(); s.sendOver("http", partner, text) }

func (s *site) sendOver(transport, partner, text string) {
	s.T.Helper()
	if r := s.deliver(transport, partner, text); r.Outcome() != "accepted" {
		s.T.Fatalf("%s: %s\n%s", r.Outcome(), r.Items[0].JSON, text)
	}
}

func (s *site) deliver(transport, partner, text string) *gateway.Receipt {
	s.T.Helper()
	r, err := s.Gateway.Receive(s.T.Context(), &gateway.Delivery{Transport: transport, Partner: s.Directory.Partner(partner),
		Payload: edi.Bytes([]byte(text)), SHA256: webtest.SHA256(text), Received: s.clock, Render: webtest.Rendered})
	if err != nil {
		s.T.Fatal(err)
	}
	s.Gateway.Later.Flush(s.T.Context())
	return r
}

// hold sends a payload that opens a drift alert, and returns the alert.
func (s *site) hold(partner, text string) uuid.UUID {
	s.T.Helper()
	began := journal.IDAt(s.clock.Add(time.Millisecond))
	s.deliver("http", partner, text)
	return uuid.MustParse(s.One(`select alert_id::text from drift_alert where state = 'open' and alert_id >= '` + began.String() + `'`))
}

// decide applies a decision, with its approval. The database dates it, so the date is then set to the site's clock.
func (s *site) decide(alert uuid.UUID, choice gateway.Choice) {
	s.T.Helper()
	ctx := s.T.Context()
	ruling, err := s.Gateway.Decide(ctx, gateway.Decision{Alert: alert, Choice: choice, Reason: "wrong_content",
		By: gateway.Person{Name: "operator", Role: "operator"}})
	if err == nil && ruling.State == "awaiting_approval" {
		_, err = s.Gateway.Approve(ctx, alert, gateway.Person{Name: "approver", Role: "approver"})
	}
	if err == nil {
		_, err = s.Pool.Exec(ctx, `update drift_alert set decided_at = $2 where alert_id = $1`, alert, s.clock)
	}
	if err != nil {
		s.T.Fatal(err)
	}
}

// total returns the counts of the last 90 days.
func (s *site) total() api.PreventedCounts {
	s.T.Helper()
	var report api.PreventedReport
	s.Get(accounts.Viewer, "/reports/prevented?period=90d", &report)
	return report.Total
}

func cents(n model.Number) int64 { return n.Decimal().Shift(2).IntPart() }

// invoice has one line and no tax.
type invoice struct {
	partner, number, currency, account string
	cents                              int64
	credit                             bool
	date                               time.Time
}

func (i invoice) plus(cents int64) invoice {
	i.cents += cents
	return i
}

func (i invoice) fill(template string) string {
	code := "380"
	if i.credit {
		code = "381"
	}
	return strings.NewReplacer("{type}", code, "{number}", i.number, "{currency}", i.currency, "{supplier}", addresses[i.partner],
		"{account}", cmp.Or(i.account, "DE89370400440532013000"), "{amount}", fmt.Sprintf("%d.%02d", i.cents/100, i.cents%100),
		"{date}", i.date.Format(time.DateOnly), "{digits}", i.date.Format("20060102")).Replace(template)
}

// edifact returns an interchange that is dated by the real clock, so that it is never too old to be accepted.
func (s *site) edifact(reference string, invoices ...invoice) string {
	text := "UNB+UNOC:3+" + addresses[invoices[0].partner] + ":14+9520002000019:14+" + s.sentOn + ":0914+" + reference + "'"
	for n, i := range invoices {
		text += i.fill(fmt.Sprintf("UNH+%d+INVOIC:D:96A:UN:EAN008'BGM+{type}+{number}+9'DTM+137:{digits}:102'NAD+SU+{supplier}::9'FII+RB+{account}'"+
			"NAD+BY+9520002000019::9'CUX+2:{currency}:4'LIN+1++9520000001018:EN'QTY+47:1:PCE'MOA+203:{amount}'PRI+AAA:{amount}'"+
			"UNS+S'MOA+79:{amount}'MOA+77:{amount}'UNT+15+%[1]d'", n+1))
	}
	return text + fmt.Sprintf("UNZ+%d+%s'", len(invoices), reference)
}

func (i invoice) ubl() string {
	return i.fill(`<Invoice xmlns="urn:oasis:names:specification:ubl:schema:xsd:Invoice-2"
xmlns:a="urn:oasis:names:specification:ubl:schema:xsd:CommonAggregateComponents-2"
xmlns:b="urn:oasis:names:specification:ubl:schema:xsd:CommonBasicComponents-2">
<b:ID>{number}</b:ID><b:IssueDate>{date}</b:IssueDate><b:InvoiceTypeCode>{type}</b:InvoiceTypeCode>
<b:DocumentCurrencyCode>{currency}</b:DocumentCurrencyCode>
<a:AccountingSupplierParty><a:Party><b:EndpointID schemeID="0088">{supplier}</b:EndpointID>
<a:PartyIdentification><b:ID schemeID="0088">{supplier}</b:ID></a:PartyIdentification></a:Party></a:AccountingSupplierParty>
<a:AccountingCustomerParty><a:Party><b:EndpointID schemeID="0088">9520002000019</b:EndpointID>
<a:PartyIdentification><b:ID schemeID="0088">9520002000019</b:ID></a:PartyIdentification></a:Party></a:AccountingCustomerParty>
<a:LegalMonetaryTotal><b:LineExtensionAmount currencyID="{currency}">{amount}</b:LineExtensionAmount>
<b:TaxExclusiveAmount currencyID="{currency}">{amount}</b:TaxExclusiveAmount>
<b:TaxInclusiveAmount currencyID="{currency}">{amount}</b:TaxInclusiveAmount>
<b:PayableAmount currencyID="{currency}">{amount}</b:PayableAmount></a:LegalMonetaryTotal>
<a:InvoiceLine><b:ID>1</b:ID><b:InvoicedQuantity unitCode="H87">1</b:InvoicedQuantity>
<b:LineExtensionAmount currencyID="{currency}">{amount}</b:LineExtensionAmount>
<a:Item><b:Name>Coffee</b:Name><a:StandardItemIdentification><b:ID schemeID="0160">9520000001018</b:ID></a:StandardItemIdentification></a:Item>
<a:Price><b:PriceAmount currencyID="{currency}">{amount}</b:PriceAmount></a:Price></a:InvoiceLine></Invoice>`)
}
