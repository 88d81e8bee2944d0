package gateway_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/testkit/advice"
	"github.com/edigw/edigw/partners"
)

func TestImportedNumberHoldsADocumentOfAnotherType(t *testing.T) {
	t.Parallel()
	r := newShipmentRig(t)
	r.Senders = func(edi.Party) []*partners.Partner { return []*partners.Partner{r.Partner("acme")} }
	r.set("acme", noAddress, func(p *partners.Partner) {
		p.Types = append(p.Types, "ORDERS", "850", "ORDRSP", "UBL-ORDER")
		p.Policy.OptIn = msgtype.OptIns()
	})
	type document func(number string, n int) string
	file := func(name, ownNumber string, edits ...string) document {
		return func(number string, n int) string {
			return orderMessage(t, name, n, append(edits, ownNumber, number)...)
		}
	}
	invoic := func(typeCode string) document {
		return func(number string, n int) string {
			text := interchangeFrom("9520001000010:14", "261127:0900", fmt.Sprint(n), message{number: number, amount: fmt.Sprint(n, ".00")})
			return strings.Replace(text, "BGM+380", "BGM+"+typeCode, 1)
		}
	}
	x810 := func(number string, n int) string {
		return fmt.Sprintf("ISA*00*          *00*          *ZZ*acme           *ZZ*BUYER          *261127*0900*U*00401*%09d*0*P*>~"+
			"GS*IN*acme*BUYER*20261127*0900*%[1]d*X*004010~ST*810*0001~BIG*20261127*%s~IT1*1*%[1]d*EA*1**VN*A~TDS*%[1]d00~SE*5*0001~"+
			"GE*1*%[1]d~IEA*1*%09[1]d~", n, number)
	}
	ubl := func(number string, _ int) string {
		return `<Invoice xmlns="urn:oasis:names:specification:ubl:schema:xsd:Invoice-2" ` +
			`xmlns:b="urn:oasis:names:specification:ubl:schema:xsd:CommonBasicComponents-2"><b:ID>` + number +
			`</b:ID><b:IssueDate>2026-11-27</b:IssueDate></Invoice>`
	}
	despatch := func(format advice.Format, typeCode string) document {
		return func(number string, n int) string {
			a := advice.Example(format, n)
			a.Number = number
			return strings.Replace(a.Text("acme", n), "BGM+351", "BGM+"+typeCode, 1)
		}
	}
	for i, c := range []struct {
		class, imported string
		document        document
		want            string
	}{
		{"invoice", "INV", invoic("380"), "held"},
		{"invoice", "CRN", invoic("381"), "held"},
		{"invoice", "INV", x810, "held"},
		{"invoice", "INV", ubl, "held"},
		{"invoice", "380", invoic("999"), "held"},
		{"invoice", "380", invoic(""), "held"},
		{"invoice", "380", invoic("381"), "posted"},
		{"despatch", "ASN", despatch(advice.EANCOM, "351"), "held"},
		{"despatch", "ASN", despatch(advice.X12, ""), "held"},
		{"despatch", "345", despatch(advice.UBL, ""), "held"},
		{"despatch", "351", despatch(advice.EANCOM, "345"), "held"},
		{"despatch", "350", despatch(advice.VDA, "270"), "held"},
		{"despatch", "351", despatch(advice.EANCOM, ""), "held"},
		{"despatch", "ASN", invoic("380"), "posted"},
		{"order", "ORD", file("mapping/41-order.x12", "PO-2001"), "held"},
		{"order", "220", file("mapping/41-order.x12", "PO-2001", "*SA*", "*RO*"), "held"},
		{"order", "224", file("mapping/40-orders.edi", "PO-2001"), "held"},
	} {
		number := fmt.Sprint("N-", 100+i)
		r.importRows(gateway.ImportRow{Kind: "document", Class: c.class, Type: c.imported, Number: number, Date: "2026"})
		if got, _, _ := strings.Cut(r.keyOutcome("acme", c.document(number, i+1)), " "); got != c.want {
			t.Errorf("case %d, %s imported as %s: %s, want %s", i+1, c.class, c.imported, got, c.want)
		}
	}
}
