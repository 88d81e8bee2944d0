package posting_test

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/format/mapping"
	"github.com/edigw/edigw/internal/format/readers"
	"github.com/edigw/edigw/internal/format/segments"
	"github.com/edigw/edigw/internal/testkit/advice"
	"github.com/edigw/edigw/internal/testkit/maptest"
)

// words describe one step of a story. These are the words for a payload, with their defaults:
//
//	invoice, advice, order, response    the class
//	x12, ubl                            the syntax, instead of EDIFACT
//	replacement, cancellation, ...      see functionCodes
//	no=1 type=380 date=2026-03-02       a date may have a time, as in 2026-03-02T09:30
//	from=acme buyer=home                see partyNamed; the supplier may also have vat= and iban=
//	order= note= cites= cited=          the order, the delivery note, and the number and date of the original
//	items=A:10:10                       item, quantity and price; an item is an article (A), a GTIN (1) or a text (fee)
//	total=                              instead of the sum of the items
//	pallets=1:1:40                      serial number of the SSCC, item and quantity
//	unmapped                            it is stored as a generic document, as by an earlier release or another setting
//	+RFF+CT:7                           a further segment in the header of an EDIFACT message
//	old|new                             an edit of the finished payload
//
// An underscore stands for a space.
type words []string

func (w words) has(word string) bool {
	for _, own := range w {
		if own == word || strings.HasPrefix(own, word+"=") {
			return true
		}
	}
	return false
}

func (w words) value(key, otherwise string) string {
	for _, word := range w {
		if value, found := strings.CutPrefix(word, key+"="); found {
			return strings.ReplaceAll(value, "_", " ")
		}
	}
	return otherwise
}

func (w words) list(key, otherwise string) []string {
	return strings.FieldsFunc(w.value(key, otherwise), func(r rune) bool { return r == ',' })
}

func integer(text string) int {
	n, err := strconv.Atoi(text)
	if err != nil {
		panic(err)
	}
	return n
}

func moment(text string) time.Time {
	if !strings.Contains(text, "T") {
		text += "T08:00"
	}
	at, err := time.Parse("2006-01-02T15:04", text)
	if err != nil {
		panic(err)
	}
	return at
}

const defaultDate = "2026-03-02"

func (w words) issued() time.Time { return moment(cmp.Or(w.value("date", ""), defaultDate)) }

// functionCodes are those of UNTDID 1225.
var functionCodes = map[string]string{"cancellation": "1", "addition": "2", "change": "4", "replacement": "5",
	"confirmation": "6", "copy": "7", "on-hold": "23"}

func (w words) function() string {
	for name, code := range functionCodes {
		if w.has(name) {
			return code
		}
	}
	return ""
}

// partyNamed returns the GLN and the name of a company. As acme:gln or acme:name, it has only one of them.
func partyNamed(text string) (gln, name string) {
	name, only, _ := strings.Cut(text, ":")
	gln = map[string]string{"acme": "9520001000010", "bolt": "9520420000011", "cole": "9520410000014",
		"home": "9520002000019", "shop": "9520002000026"}[name]
	switch only {
	case "gln":
		return gln, ""
	case "name":
		return "", name
	}
	return gln, name
}

type item struct {
	article, gtin, text string
	quantity, price     int
}

func (w words) items() (items []item, total string) {
	sum := 0
	for _, text := range w.list("items", "A:10:10") {
		parts := strings.Split(text, ":")
		it := item{quantity: integer(parts[1]), price: integer(parts[2])}
		switch name := parts[0]; {
		case name[0] <= '9':
			it.gtin = advice.GTIN(integer(name))
		case name[0] <= 'Z':
			it.article = name
		default:
			it.text = name
		}
		items = append(items, it)
		sum += it.quantity * it.price
	}
	return items, w.value("total", strconv.Itoa(sum))
}

// stated formats a value, unless it is empty.
func stated(format, value string) string {
	if value == "" {
		return ""
	}
	return fmt.Sprintf(format, value)
}

// document writes the payload, and maps it as the gateway does.
func (w words) document(t *testing.T) *model.Document {
	t.Helper()
	var text string
	switch {
	case w.has("advice"):
		text = w.advice()
	case w.has("ubl"):
		text = w.ubl()
	case w.has("x12"):
		text = w.x12()
	default:
		text = w.edifact()
	}
	payload := []byte(text)
	for _, word := range w {
		word = strings.ReplaceAll(word, "_", " ")
		if old, edited, isEdit := strings.Cut(word, "|"); isEdit {
			payload = maptest.Change(t, payload, old, edited)
		} else if word[0] == '+' {
			payload = []byte(strings.Replace(string(payload), "'NAD+", "'"+word[1:]+"'NAD+", 1))
		}
	}
	if w.has("ubl") {
		_, d, errs := maptest.MapXML(t, readers.Map, string(payload))
		if d == nil {
			t.Fatalf("%s is rejected: %v", w, errs)
		}
		return d
	}
	if !w.has("x12") {
		payload = maptest.Counted(payload)
	}
	read := maptest.Mapper(readers.Map)
	if w.has("unmapped") {
		read = func(ic *edi.Interchange, i int, b *edi.Body, _ *mapping.Reading) (*model.Document, []*edi.Error) {
			return segments.Generic(ic, i, b)
		}
	}
	d, _ := read.Single(t, payload)
	return d
}

func (w words) advice() string {
	a := advice.Advice{Format: advice.EANCOM, Number: w.value("no", "LS-1"), Note: w.value("note", ""),
		Order: w.value("order", ""), Issued: w.issued(), Function: w.function()}
	a.Supplier, _ = partyNamed(w.value("from", "acme"))
	for _, text := range w.list("pallets", "1:1:40") {
		parts := strings.Split(text, ":")
		pallet := advice.Pallet{Item: integer(parts[1]), Pieces: integer(parts[2])}
		if parts[0] != "" {
			pallet.Label = advice.SSCC(integer(parts[0]))
		}
		a.Pallets = append(a.Pallets, pallet)
	}
	if w.has("x12") {
		a.Format = advice.X12
	} else if w.has("ubl") {
		a.Format = advice.UBL
	}
	return strings.Replace(a.Text("SENDER", 1), "NAD+", stated("RFF+AAK:%s'", w.value("cites", ""))+"NAD+", 1)
}

func (w words) edifact() string {
	message, code, quantity := "INVOIC", "380", 47
	switch w[0] {
	case "order":
		message, code, quantity = "ORDERS", "220", 21
	case "response":
		message, code, quantity = "ORDRSP", "231", 21
	}
	party := func(role, text string) string {
		gln, name := partyNamed(text)
		return stated("NAD+"+role+"+%s'", stated("%s::9", gln)+stated("++%s", name))
	}
	text := fmt.Sprintf("UNB+UNOC:3+SENDER:ZZ+BUYER:ZZ+260302:0800+1%s'UNH+1+%s:D:01B:UN'BGM+%s+%s+%s'%s",
		map[bool]string{true: "++++++1"}[w.has("test")], message, w.value("type", code), w.value("no", "1"),
		cmp.Or(w.function(), "9"), stated("DTM+137:%s:102'", strings.ReplaceAll(w.value("date", defaultDate), "-", ""))) +
		stated("RFF+ON:%s'", w.value("order", "")) + stated("RFF+DQ:%s'", w.value("note", "")) +
		stated("RFF+IV:%s'", w.value("cites", "")) + stated("DTM+171:%s:102'", strings.ReplaceAll(w.value("cited", ""), "-", "")) +
		party("SU", w.value("from", "acme")) + stated("FII+RB+%s'", w.value("iban", "")) + stated("RFF+VA:%s'", w.value("vat", "")) +
		party("BY", w.value("buyer", "home")) + "CUX+2:EUR:4'"
	items, total := w.items()
	for i, it := range items {
		text += fmt.Sprintf("LIN+%d%s'%s%sQTY+%d:%d:PCE'MOA+203:%d'PRI+AAA:%d'", i+1, stated("++%s:EN", it.gtin),
			stated("PIA+5+%s:SA'", it.article), stated("IMD+F++:::%s'", it.text), quantity, it.quantity, it.quantity*it.price, it.price)
	}
	text += "UNS+S'"
	if message == "INVOIC" {
		text += stated("MOA+77:%s'", total)
	}
	return text + "UNT+0+1'UNZ+1+1'"
}

// x12 writes an 810, 850 or 855. The call-off of an order is given as release=.
func (w words) x12() string {
	purpose, date := "0"+cmp.Or(w.function(), "0"), w.issued().Format("20060102")
	number, order, release := w.value("no", "1"), w.value("order", ""), w.value("release", "")
	items, total := w.items()
	group, set, line := "IN", "810", "IT1"
	header, summary := fmt.Sprintf("BIG*%s*%s**%s*%s**DI*%s~", date, number, order, release, purpose), "TDS*"+total+"00~"
	switch w[0] {
	case "order":
		group, set, line = "PO", "850", "PO1"
		header, summary = fmt.Sprintf("BEG*%s*SA*%s*%s*%s~", purpose, number, release, date), ""
	case "response":
		group, set, line = "PR", "855", "PO1"
		header, summary = fmt.Sprintf("BAK*%s*AC*%s*%s****%s*%[3]s~", purpose, order, date, number), ""
	}
	party := func(role, text string) string {
		gln, name := partyNamed(text)
		return stated("N1*"+role+"*%s~", name+stated("*UL*%s", gln))
	}
	body := "ST*" + set + "*0001~" + header + "CUR*SE*EUR~" + party("VN", w.value("from", "acme")) + party("BY", w.value("buyer", "home"))
	for i, it := range items {
		body += fmt.Sprintf("%s*%d*%d*EA*%d%s~%s", line, i+1, it.quantity, it.price,
			stated("**VN*%s", it.article)+stated("**EN*%s", it.gtin), stated("PID*F****%s~", it.text))
	}
	body += stated("%s~", w.value("line", "")) + summary
	return fmt.Sprintf("ISA*00*          *00*          *ZZ*SENDER         *ZZ*BUYER          *260302*0800*U*00401*000000001*0*P*>~"+
		"GS*%s*SENDER*BUYER*20260302*0800*1*X*004010~%sSE*%d*0001~GE*1*1~IEA*1*000000001~", group, body, strings.Count(body, "~")+1)
}

func (w words) ubl() string {
	party := func(role, text, vat string) string {
		gln, name := partyNamed(text)
		return "<a:" + role + "><a:Party>" + stated(`<a:PartyIdentification><b:ID schemeID="0088">%s</b:ID></a:PartyIdentification>`, gln) +
			stated("<a:PartyName><b:Name>%s</b:Name></a:PartyName>", name) +
			stated("<a:PartyTaxScheme><b:CompanyID>%s</b:CompanyID><a:TaxScheme><b:ID>VAT</b:ID></a:TaxScheme></a:PartyTaxScheme>", vat) +
			"</a:Party></a:" + role + ">"
	}
	items, total := w.items()
	text := fmt.Sprintf(`<Invoice xmlns="%sInvoice-2" xmlns:a="%[1]sCommonAggregateComponents-2" xmlns:b="%[1]sCommonBasicComponents-2">`+
		"<b:ID>%s</b:ID>%s<b:IssueDate>%s</b:IssueDate><b:InvoiceTypeCode>%s</b:InvoiceTypeCode>"+
		"<b:DocumentCurrencyCode>EUR</b:DocumentCurrencyCode>", "urn:oasis:names:specification:ubl:schema:xsd:", w.value("no", "1"),
		map[bool]string{true: "<b:CopyIndicator>true</b:CopyIndicator>"}[w.has("copy")]+stated("<b:UUID>%s</b:UUID>", w.value("uuid", "")),
		w.issued().Format(time.DateOnly), w.value("type", "380")) +
		stated("<a:InvoicePeriod><b:EndDate>%s</b:EndDate></a:InvoicePeriod>", w.value("until", "")) +
		stated("<a:OrderReference><b:ID>%s</b:ID></a:OrderReference>", w.value("order", "")) +
		stated("<a:DespatchDocumentReference><b:ID>%s</b:ID></a:DespatchDocumentReference>", w.value("note", "")) +
		party("AccountingSupplierParty", w.value("from", "acme"), w.value("vat", "")) +
		party("AccountingCustomerParty", w.value("buyer", "home"), w.value("buyer-vat", "")) +
		stated("<a:PaymentMeans><b:PaymentMeansCode>58</b:PaymentMeansCode><a:PayeeFinancialAccount><b:ID>%s</b:ID>"+
			"</a:PayeeFinancialAccount></a:PaymentMeans>", w.value("iban", "")) +
		fmt.Sprintf(`<a:LegalMonetaryTotal><b:TaxInclusiveAmount currencyID="EUR">%s</b:TaxInclusiveAmount>`+
			`<b:PayableAmount currencyID="EUR">%[1]s</b:PayableAmount></a:LegalMonetaryTotal>`, total)
	for i, it := range items {
		goods := stated("<b:Name>%s</b:Name>", it.text) +
			stated("<a:SellersItemIdentification><b:ID>%s</b:ID></a:SellersItemIdentification>", it.article) +
			stated(`<a:StandardItemIdentification><b:ID schemeID="0160">%s</b:ID></a:StandardItemIdentification>`, it.gtin)
		text += fmt.Sprintf(`<a:InvoiceLine><b:ID>%d</b:ID><b:InvoicedQuantity unitCode="H87">%d</b:InvoicedQuantity>`+
			`<b:LineExtensionAmount currencyID="EUR">%d</b:LineExtensionAmount><a:Item>%s</a:Item>`+
			`<a:Price><b:PriceAmount currencyID="EUR">%d</b:PriceAmount></a:Price></a:InvoiceLine>`,
			i+1, it.quantity, it.quantity*it.price, goods, it.price)
	}
	return text + "</Invoice>"
}
