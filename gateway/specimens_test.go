package gateway_test

import (
	"fmt"
	"strings"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/format/formats"
	"github.com/edigw/edigw/partners"
)

// specimen is a small document of one class and syntax, which acme sends. Its text has the placeholders of sendSpecimen.
type specimen struct {
	messageType, class, typeCode string
	text                         string
}

// paper has the values of a specimen.
type paper struct {
	number, date string // the date is YYYY-MM-DD
	party        string // the GLN of the issuer
	cancels      bool
	quantity     int
}

const acmeGLN = "9520001000010"

var specimens = func() []specimen {
	edifact := func(messageType, class, typeCode, issuer, rest string) specimen {
		return specimen{messageType, class, typeCode, "UNH+{ref}+" + messageType + ":D:96A:UN'BGM+" + strings.TrimPrefix(typeCode, messageType+" ") +
			"+{number}+{1225}'DTM+137:{day}:102'NAD+" + issuer + "+{party}::9'" + rest}
	}
	ubl := func(messageType, class, typeCode, root, body string) specimen {
		const space = "urn:oasis:names:specification:ubl:schema:xsd:"
		return specimen{messageType, class, typeCode, "<" + root + ` xmlns="` + space + root + `-2" xmlns:a="` + space +
			`CommonAggregateComponents-2" xmlns:b="` + space + `CommonBasicComponents-2">` +
			"<b:ID>{number}</b:ID><b:IssueDate>{date}</b:IssueDate>" + body + "</" + root + ">"}
	}
	const (
		item  = "LIN+1++9520000001018:EN'"
		party = `<a:Party><a:PartyIdentification><b:ID schemeID="0088">{party}</b:ID></a:PartyIdentification></a:Party>`
		goods = "<a:Item><b:Name>Oats</b:Name></a:Item>"
	)
	return []specimen{
		edifact("INVOIC", "invoice", "380", "SU",
			"CUX+2:EUR:4'"+item+"QTY+47:{quantity}'MOA+203:{quantity}'PRI+AAA:1'UNS+S'MOA+77:{quantity}'MOA+79:{quantity}'"),
		edifact("DESADV", "despatch", "351", "SU", "CPS+1'"+item+"QTY+12:{quantity}'"),
		edifact("ORDERS", "order", "220", "BY", item+"QTY+21:{quantity}'UNS+S'"),
		edifact("ORDCHG", "order_change", "230", "BY", item+"QTY+21:{quantity}'UNS+S'"),
		edifact("ORDRSP", "order_response", "231", "SU", item+"QTY+21:{quantity}'UNS+S'"),
		edifact("INVRPT", "generic", "INVRPT 35", "SU", item+"QTY+145:{quantity}'"),
		{"810", "invoice", "380", "IN ST*810*{set}~BIG*{day}*{number}*****DI*{353}~N1*SU*Mill*UL*{party}~IT1*1*{quantity}*EA*1**VN*A~TDS*{quantity}00~"},
		{"856", "despatch", "351", "SH ST*856*{set}~BSN*{353}*{number}*{day}*0900~HL*1**S~N1*SU*Mill*UL*{party}~HL*2*1*I~LIN**VN*A~SN1**{quantity}*EA~"},
		{"850", "order", "220", "PO ST*850*{set}~BEG*{353}*SA*{number}**{day}~N1*BY*Mill*UL*{party}~PO1*1*{quantity}*EA*1**VN*A~"},
		ubl(edi.UBLInvoice, "invoice", "380", "Invoice", "<b:InvoiceTypeCode>380</b:InvoiceTypeCode><b:DocumentCurrencyCode>EUR</b:DocumentCurrencyCode>"+
			"<a:AccountingSupplierParty>"+party+"</a:AccountingSupplierParty>"+
			`<a:LegalMonetaryTotal><b:PayableAmount currencyID="EUR">{quantity}</b:PayableAmount></a:LegalMonetaryTotal>`),
		ubl("UBL-DESPATCHADVICE", "despatch", "351", "DespatchAdvice", "<a:DespatchSupplierParty>"+party+"</a:DespatchSupplierParty>"+
			"<a:DespatchLine><b:ID>1</b:ID><b:DeliveredQuantity>{quantity}</b:DeliveredQuantity>"+goods+"</a:DespatchLine>"),
		ubl("UBL-ORDER", "order", "220", "Order", "<a:BuyerCustomerParty>"+party+"</a:BuyerCustomerParty>"+
			"<a:OrderLine><a:LineItem><b:ID>1</b:ID><b:Quantity>{quantity}</b:Quantity>"+goods+"</a:LineItem></a:OrderLine>"),
	}
}()

func (s specimen) isXML() bool { return strings.HasPrefix(s.text, "<") }

// canCancel reports whether a message of this type can cancel another.
func (s specimen) canCancel() bool { return !s.isXML() && s.class != msgtype.OrderChange }

// acceptSpecimens lets acme send every specimen.
func (r *rig) acceptSpecimens() {
	r.Formats = formats.All(nil)
	r.set("acme", noAddress, func(p *partners.Partner) {
		p.Types = nil
		for _, s := range specimens {
			p.Types = append(p.Types, s.messageType)
		}
		p.Policy.OptIn = msgtype.OptIns()
		p.Policy.OnKnownDocument = nil
	})
}

// sendSpecimen delivers a document under the given references, dated now, and returns its state in the receipt.
func (r *rig) sendSpecimen(s specimen, p paper, reference int) string {
	r.t.Helper()
	edifactFunction, x12Purpose := "9", "00"
	if p.cancels {
		edifactFunction, x12Purpose = "1", "01"
	}
	text := strings.NewReplacer("{number}", p.number, "{date}", p.date, "{day}", strings.ReplaceAll(p.date, "-", ""),
		"{party}", p.party, "{quantity}", fmt.Sprint(p.quantity), "{1225}", edifactFunction, "{353}", x12Purpose,
		"{ref}", fmt.Sprint(reference), "{set}", fmt.Sprintf("%04d", reference)).Replace(s.text)
	switch group, set, _ := strings.Cut(text, " "); {
	case strings.HasPrefix(text, "UNH"):
		text = fmt.Sprintf("UNB+UNOC:3+%s:14+9520002000019:14+%s+%d'%sUNT+%d+%[3]d'UNZ+1+%[3]d'",
			acmeGLN, r.now.Format("060102:1504"), reference, text, strings.Count(text, "'")+1)
	case !s.isXML():
		text = fmt.Sprintf("ISA*00*          *00*          *14*%s  *14*9520002000019  *%s*U*00401*%09d*0*P*>~GS*%s*A*B*%s*%[3]d*X*004010~"+
			"%[6]sSE*%d*%04[3]d~GE*1*%[3]d~IEA*1*%09[3]d~",
			acmeGLN, r.now.Format("060102*1504"), reference, group, r.now.Format("20060102*1504"), set, strings.Count(set, "~")+1)
	}
	state, _, _ := strings.Cut(r.keyOutcome("acme", text), " ")
	return state
}

// liveVersions counts the live documents with a number.
func (r *rig) liveVersions(number string) int {
	r.t.Helper()
	return r.count(`
		select count(*) from document
		where number = $1 and superseded_by is null and cancelled_by is null and function_code <> '1'`, number)
}
