// Package advice writes one despatch advice in several formats, and generates histories of shipments and their copies.
package advice

import (
	"cmp"
	"fmt"
	"strings"
	"time"
)

// Format is a way of writing an advice.
type Format string

// The formats.
const (
	EANCOM Format = "EANCOM"
	VDA    Format = "VDA 4987"
	X12    Format = "X12 856"
	UBL    Format = "UBL"
)

// Formats lists every Format.
var Formats = []Format{EANCOM, VDA, X12, UBL}

// Advice is a despatch advice with one line for each pallet.
type Advice struct {
	Format              Format
	Number, Note, Order string
	Supplier            string // a GLN
	Waybill             string // a bill of lading
	Issued              time.Time
	Function            string // "5" replaces, "1" cancels and "7" is a duplicate
	Dated               bool   // it states the day of issue as the despatch date
	InCases             bool   // the quantities are in cases of PerCase pieces
	Pallets             []Pallet
}

// PerCase is the number of pieces in a case.
const PerCase = 10

// Pallet is a package with one item.
type Pallet struct {
	Label        string // an SSCC, another label, or empty
	Asset        string // the GRAI of a returnable container; written only in EDIFACT
	Item, Pieces int
}

// SSCC returns a valid SSCC with the given serial number.
func SSCC(serial int) string { return withCheckDigit(fmt.Sprintf("3952041%010d", serial)) }

// GTIN returns the GTIN of an item.
func GTIN(item int) string { return withCheckDigit(fmt.Sprintf("952041%06d", item)) }

func withCheckDigit(digits string) string {
	sum := 0
	for i, c := range digits {
		sum += int(c-'0') * (1 + 2*((len(digits)-i)%2))
	}
	return fmt.Sprint(digits, (10-sum%10)%10)
}

// Example returns advice n, which has its own number, delivery note and two SSCCs.
func Example(format Format, n int) Advice {
	return Advice{
		Format: format, Number: fmt.Sprint("LS-", n), Note: fmt.Sprint("DN-", n), Order: "PO-9", Supplier: "9520410000014",
		Issued:  time.Date(2026, 11, 27, 8, 0, 0, 0, time.UTC),
		Pallets: []Pallet{{Label: SSCC(2 * n), Item: 1, Pieces: 40}, {Label: SSCC(2*n + 1), Item: 2, Pieces: 60}},
	}
}

// Text returns the advice as an interchange from ZZ:sender to ZZ:BUYER. A greater reference gives a later interchange.
func (a Advice) Text(sender string, reference int) string {
	sent := time.Date(2026, 11, 28, 0, reference, 0, 0, time.UTC)
	switch a.Format {
	case UBL:
		return a.ubl()
	case X12:
		body := a.x856()
		return fmt.Sprintf("ISA*00*          *00*          *ZZ*%-15s*ZZ*BUYER          *%s*U*00401*%09d*0*P*>~"+
			"GS*SH*%[1]s*BUYER*20%[2]s*%[3]d*X*004010~%[4]sSE*%[5]d*0001~GE*1*%[3]d~IEA*1*%09[3]d~",
			sender, sent.Format("060102*1504"), reference, body, strings.Count(body, "~")+1)
	}
	body := a.desadv()
	return fmt.Sprintf("UNB+UNOC:3+%s:ZZ+BUYER:ZZ+%s+%d'%sUNT+%d+1'UNZ+1+%[3]d'",
		sender, sent.Format("060102:1504"), reference, body, strings.Count(body, "'")+1)
}

// optional formats a value, unless it is empty.
func optional(format, value string) string {
	if value == "" {
		return ""
	}
	return fmt.Sprintf(format, value)
}

func (a Advice) quantity(p Pallet, pieces, cases string) (int, string) {
	if a.InCases {
		return p.Pieces / PerCase, cases
	}
	return p.Pieces, pieces
}

// despatched formats the despatch date, if the advice states one.
func (a Advice) despatched(format, layout string) string {
	if !a.Dated {
		return ""
	}
	return fmt.Sprintf(format, a.Issued.Format(layout))
}

func (p Pallet) hasSSCC() bool { return len(p.Label) == 18 }

func (a Advice) desadv() string {
	version, seller := "96A:UN:EAN005", "SU"
	header := optional("RFF+ON:%s'", a.Order) + optional("RFF+DQ:%s'", a.Note)
	line := ""
	if a.Format == VDA {
		version, seller = "07A:UN:GAVF24", "SE"
		header = ""
		line = optional("RFF+AAU:%s:1'", a.Note) + optional("RFF+ON:%s'", a.Order)
	}
	header = a.despatched("DTM+11:%s:102'", "20060102") + header + optional("RFF+BM:%s'", a.Waybill)
	text := fmt.Sprintf("UNH+1+DESADV:D:%s'BGM+351+%s+%s'DTM+137:%s:203'%sNAD+%s+%s::9'CPS+1'",
		version, a.Number, cmp.Or(a.Function, "9"), a.Issued.Format("200601021504"), header, seller, a.Supplier)
	for i, p := range a.Pallets {
		label := "PCI+17'GIN+ML+%s'"
		if p.hasSSCC() && a.Format == EANCOM {
			label = "PCI+33E'GIN+BJ+%s'"
		}
		quantity, unit := a.quantity(p, "PCE", "CS")
		text += fmt.Sprintf("CPS+%d+1'PAC+1++201'%s%sLIN+%d++%s:EN'QTY+12:%d:%s'%s",
			i+2, optional(label, p.Label), optional("PCI+41G'GIN+DA+%s'", p.Asset), i+1, GTIN(p.Item), quantity, unit, line)
	}
	return text
}

func (a Advice) x856() string {
	text := fmt.Sprintf("ST*856*0001~BSN*0%s*%s*%s*0001~HL*1**S~%sN1*SU**UL*%s~HL*2*1*O~%s", cmp.Or(a.Function, "0"), a.Number,
		a.Issued.Format("20060102*1504"), optional("REF*PK*%s~", a.Note)+optional("REF*BM*%s~", a.Waybill)+
			a.despatched("DTM*011*%s~", "20060102"),
		a.Supplier, optional("PRF*%s~", a.Order))
	for i, p := range a.Pallets {
		label := "REF*LS*%s~"
		if p.hasSSCC() {
			label = "MAN*GM*00%s~"
		}
		quantity, unit := a.quantity(p, "EA", "CA")
		text += fmt.Sprintf("HL*%d*2*T~%sHL*%d*%d*I~LIN*%d*EN*%s~SN1**%d*%s~",
			2*i+3, optional(label, p.Label), 2*i+4, 2*i+3, i+1, GTIN(p.Item), quantity, unit)
	}
	return text
}

func (a Advice) ubl() string {
	const ns = "urn:oasis:names:specification:ubl:schema:xsd:"
	text := `<DespatchAdvice xmlns="` + ns + `DespatchAdvice-2" xmlns:a="` + ns + `CommonAggregateComponents-2" xmlns:b="` +
		ns + `CommonBasicComponents-2"><b:ID>` + a.Number + `</b:ID>` +
		optional(`<b:CopyIndicator>%s</b:CopyIndicator>`, map[string]string{"7": "true"}[a.Function]) +
		`<b:IssueDate>` + a.Issued.Format(time.DateOnly) +
		`</b:IssueDate><b:IssueTime>` + a.Issued.Format(time.TimeOnly) + `</b:IssueTime>` +
		optional(`<b:DocumentStatusCode>%s</b:DocumentStatusCode>`, map[string]string{"5": "Revised", "1": "Cancelled"}[a.Function]) +
		optional(`<a:OrderReference><b:ID>%s</b:ID></a:OrderReference>`, a.Order) +
		optional(`<a:AdditionalDocumentReference><b:ID>%s</b:ID><b:DocumentTypeCode>270</b:DocumentTypeCode>`+
			`</a:AdditionalDocumentReference>`, a.Note) +
		`<a:DespatchSupplierParty><a:Party><a:PartyIdentification><b:ID schemeID="0088">` + a.Supplier +
		`</b:ID></a:PartyIdentification></a:Party></a:DespatchSupplierParty><a:DeliveryCustomerParty/>` +
		optional(`<a:Shipment><b:ID>NA</b:ID><a:Delivery>%s</a:Delivery></a:Shipment>`,
			optional(`<b:TrackingID>%s</b:TrackingID>`, a.Waybill)+
				a.despatched(`<a:Despatch><b:ActualDespatchDate>%s</b:ActualDespatchDate></a:Despatch>`, time.DateOnly))
	for i, p := range a.Pallets {
		quantity, unit := a.quantity(p, "C62", "XCS")
		text += fmt.Sprintf(`<a:DespatchLine><b:ID>%d</b:ID><b:DeliveredQuantity unitCode="%s">%d</b:DeliveredQuantity>`+
			`<a:OrderLineReference><b:LineID>NA</b:LineID></a:OrderLineReference><a:Item><a:StandardItemIdentification>`+
			`<b:ID schemeID="0160">%s</b:ID></a:StandardItemIdentification></a:Item>%s</a:DespatchLine>`,
			i+1, unit, quantity, GTIN(p.Item), optional(`<a:Shipment><b:ID>NA</b:ID><a:TransportHandlingUnit><b:ID>%s</b:ID>`+
				`</a:TransportHandlingUnit></a:Shipment>`, p.Label))
	}
	return text + `</DespatchAdvice>`
}
