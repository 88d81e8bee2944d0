package complete

import (
	"cmp"
	"encoding/xml"
	"slices"
	"strconv"
	"strings"

	"github.com/edigw/edigw/internal/doc/model"
)

const adviceRoot = xml.Header + `<DespatchAdvice xmlns="urn:oasis:names:specification:ubl:schema:xsd:DespatchAdvice-2"` +
	` xmlns:cac="urn:oasis:names:specification:ubl:schema:xsd:CommonAggregateComponents-2"` +
	` xmlns:cbc="urn:oasis:names:specification:ubl:schema:xsd:CommonBasicComponents-2">` + "\n"

// notApplicable is Peppol's value for an identifier that only the schema requires.
const notApplicable = "NA"

// cbc returns an element with text and an optional attribute's name and value, or "" if the text is blank.
func cbc(name, text string, attribute ...string) string {
	if strings.TrimSpace(text) == "" {
		return ""
	}
	escape := func(s string) string {
		var b strings.Builder
		_ = xml.EscapeText(&b, []byte(s)) // a Builder cannot fail
		return b.String()
	}
	start := name
	if len(attribute) == 2 && attribute[1] != "" {
		start += " " + attribute[0] + `="` + escape(attribute[1]) + `"`
	}
	return "<cbc:" + start + ">" + escape(text) + "</cbc:" + name + ">\n"
}

// cac returns an aggregate element, or "" if it would be empty.
func cac(name string, children ...string) string {
	content := strings.Join(children, "")
	if content == "" {
		return ""
	}
	return "<cac:" + name + ">\n" + content + "</cac:" + name + ">\n"
}

func (c *completion) adviceFile() []byte {
	d := c.d
	despatch := cmp.Or(d.Detail.Despatch, &model.Despatch{})
	status := ""
	if d.Revision() == model.RevisionReplace {
		status = "Revised"
	}
	buyer := adviceParty(c.party("buyer"), cmp.Or(c.in.Organisation.Name, c.in.Organisation.ID))
	parts := []string{adviceRoot, cbc("UBLVersionID", "2.1"), cbc("ID", cmp.Or(d.Number, notApplicable)), cbc("IssueDate", d.IssueDate),
		cbc("DocumentStatusCode", status),
		cac("OrderReference", cbc("ID", d.OrderReference)),
		cac("AdditionalDocumentReference", cbc("ID", c.in.Key.String()), cbc("DocumentDescription", KeyDescription)),
		deliveryNotes("AdditionalDocumentReference", d.Detail.References),
		cac("DespatchSupplierParty", cbc("CustomerAssignedAccountID", c.r.VendorNumber),
			cac("Party", adviceParty(c.party("supplier"), cmp.Or(c.r.SupplierName, c.in.Partner.ID)))),
		cac("DeliveryCustomerParty", cac("Party", cmp.Or(adviceParty(cmp.Or(c.party("delivery"), c.party("consignee")), ""), buyer))),
		cac("BuyerCustomerParty", cac("Party", buyer)),
		cac("Shipment", cbc("ID", notApplicable), cac("Delivery",
			cac("EstimatedDeliveryPeriod", cbc("StartDate", despatch.EstimatedDelivery)),
			cac("CarrierParty", adviceParty(c.party("carrier"), "")),
			cac("Despatch", cbc("ActualDespatchDate", despatch.DespatchDate))),
			handlingUnits(d.Packages)),
	}
	below := map[int][]model.Package{} // by line; X12 can list the packages under their item
	for _, p := range d.Packages {
		if p.Detail != nil && p.Detail.Line > 0 && len(d.Lines) == len(c.in.Document.Lines) {
			below[p.Detail.Line-1] = append(below[p.Detail.Line-1], p)
		}
	}
	for i := range d.Lines {
		units := handlingUnits(below[i])
		for at, depth := d.Lines[i].Package, 0; units == "" && at > 0 && at <= len(d.Packages) && depth < maxPacking; depth++ {
			units, at = handlingUnits(d.Packages[at-1:at]), d.Packages[at-1].Parent
		}
		parts = append(parts, adviceLine(i+1, &d.Lines[i], units))
	}
	return []byte(strings.Join(append(parts, "</DespatchAdvice>\n"), ""))
}

// maxPacking limits the search for the labelled package around a line.
const maxPacking = 16

// adviceParty returns the content of a party, which may be nil. name is used if it states none.
func adviceParty(p *model.Party, name string) string {
	p = cmp.Or(p, &model.Party{})
	text := cac("PartyIdentification", cbc("ID", p.ID.Value, "schemeID", p.ID.Scheme)) +
		cac("PartyName", cbc("Name", cmp.Or(p.Name, name))) +
		cac("PostalAddress", cbc("StreetName", strings.Join(p.Street, ", ")), cbc("CityName", p.City), cbc("PostalZone", p.Postcode),
			cac("Country", cbc("IdentificationCode", p.Country)))
	if p.TaxID != "" {
		text += cac("PartyTaxScheme", cbc("CompanyID", p.TaxID), cac("TaxScheme", cbc("ID", "VAT")))
	}
	return text
}

func deliveryNotes(name string, references []model.Reference) string {
	var b strings.Builder
	for _, r := range references {
		if id := cbc("ID", r.Number); r.Role == "delivery_note" && id != "" {
			b.WriteString(cac(name, id, cbc("DocumentTypeCode", "270"))) // UNTDID 1001
		}
	}
	return b.String()
}

func handlingUnits(packages []model.Package) string {
	var b strings.Builder
	for _, p := range packages {
		b.WriteString(cac("TransportHandlingUnit", cbc("ID", p.SSCC, "schemeID", "SSCC")))
	}
	return b.String()
}

func adviceLine(number int, l *model.Line, units string) string {
	detail := model.LineDetailOf(l)
	item := []string{cbc("Name", cmp.Or(strings.TrimSpace(l.Description), l.GTIN, l.SupplierItem, l.BuyerItem, notApplicable)),
		cac("BuyersItemIdentification", cbc("ID", l.BuyerItem)),
		cac("SellersItemIdentification", cbc("ID", l.SupplierItem)),
		cac("StandardItemIdentification", cbc("ID", l.GTIN, "schemeID", "0160"))}
	batches := detail.Batches
	if len(batches) == 0 {
		batches = []model.Batch{{Number: l.Batch, BestBefore: l.BestBefore, Expiry: detail.Expiry}}
	}
	serials := slices.Clone(detail.Serials)
	for _, b := range batches {
		serials = append(serials, b.Serials...)
		item = append(item, cac("ItemInstance", cbc("BestBeforeDate", b.BestBefore),
			cac("LotIdentification", cbc("LotNumberID", b.Number), cbc("ExpiryDate", b.Expiry))))
	}
	for _, serial := range serials {
		item = append(item, cac("ItemInstance", cbc("SerialID", serial)))
	}
	quantity := ""
	if l.Quantity.Valid() {
		quantity = l.Quantity.String()
	}
	if units != "" {
		units = cac("Shipment", cbc("ID", notApplicable), units)
	}
	return cac("DespatchLine", cbc("ID", strconv.Itoa(number)), cbc("DeliveredQuantity", quantity, "unitCode", l.Unit),
		cac("OrderLineReference", cbc("LineID", cmp.Or(l.OrderLine, notApplicable)), cac("OrderReference", cbc("ID", l.OrderReference))),
		deliveryNotes("DocumentReference", detail.References), cac("Item", item...), units)
}
