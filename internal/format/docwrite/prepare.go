package docwrite

import (
	"cmp"
	"slices"
	"strings"

	"golang.org/x/text/unicode/norm"

	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/format/docwrite/ubl"
	"github.com/edigw/edigw/internal/format/draft"
)

// checkServerFields rejects fields that the gateway derives if they contradict the document. Ignoring them would send
// an original where the user meant a cancellation, or some of the lines of a longer document.
func (j *job) checkServerFields(s *submitted) {
	d := j.doc
	if s.Purpose != "" && s.Purpose != d.Revision().String() {
		j.report(&d.Function, draft.Inconsistent, `the code means %q, but "function" is %q; remove "function", and `+
			"use 9 (original), 5 (replacement), 1 (cancellation) or 7 (duplicate)", d.Revision(), s.Purpose)
	}
	if d.Class == model.ClassInvoice {
		d.TypeCode = cmp.Or(d.TypeCode, "380")
	}
	if s.Balance != "" && s.Balance != d.Effect() && s.Balance != string(model.EffectOfType(d)) {
		j.report(&d.TypeCode, draft.Inconsistent, `the type and total mean %q, but "effect" is %q; remove "effect", and `+
			"use 380 for an invoice or 381 for a credit note", d.Effect(), s.Balance)
	}
	if d.LineCount != 0 && d.LineCount != len(d.Lines) {
		j.report(&d.LineCount, draft.Inconsistent, "the document has %d lines, not %d; add the missing lines, or remove this field",
			len(d.Lines), d.LineCount)
	}
	if d.PackageCount != 0 && d.PackageCount != len(d.Packages) {
		j.report(&d.PackageCount, draft.Inconsistent, "the document has %d packages, not %d; add the missing packages, "+
			"or remove this field", len(d.Packages), d.PackageCount)
	}
}

// prepare expands the short forms of the input and removes the codes that only made sense in its original format. It
// never moves an entry that a problem could name, so that paths stay those of the input.
func (j *job) prepare() {
	d := j.doc
	j.aliases = map[any]any{}
	if d.Class == model.ClassInvoice && d.Detail.Invoice == nil {
		d.Detail.Invoice = &model.Invoice{}
	}
	d.Detail.Parties = slices.Grow(d.Detail.Parties, 2) // aliases point into the list
	j.expandParty("supplier", &d.Supplier)
	j.expandParty("buyer", &d.Buyer)
	walk(d, func(n node) { j.translate(n.pointer()) })
	if fromEnvelope(d.Issuer) {
		d.Issuer = model.Identifier{}
	}
	if d.MessageType != "" { // each reader has its own names for the schemes of tax numbers and the like
		d.Issuer.Scheme = ""
	}
	d.MessageType = ""
}

// fromEnvelope reports whether an issuer is the interchange sender, which readers use if no party has an identifier.
func fromEnvelope(issuer model.Identifier) bool {
	return strings.HasPrefix(issuer.Scheme, "unb:") || strings.HasPrefix(issuer.Scheme, "isa:")
}

// expandParty adds a party for the supplier or buyer field, unless the list already has that party or the role.
func (j *job) expandParty(role string, short *model.Name) {
	list := &j.doc.Detail.Parties
	if *short == (model.Name{}) || slices.ContainsFunc(*list, func(p model.Party) bool {
		return p.Role == role || j.doc.MessageType != "" && j.standsIn(&p, role) && p.ID.Value == short.ID && p.Name == short.Name
	}) {
		return
	}
	*list = append(*list, model.Party{Role: role, ID: model.Identifier{Value: short.ID}, Name: short.Name})
	p := &(*list)[len(*list)-1]
	j.aliases[p], j.aliases[&p.ID.Value], j.aliases[&p.Name] = short, &short.ID, &short.Name
	for _, needed := range []any{&p.Country, &p.TaxID, &p.Endpoint, &p.Accounts} {
		j.aliases[needed] = &j.doc.Detail.Parties
	}
}

// standsIn reports whether the target's reader takes p as the supplier or buyer if no party has that role.
func (j *job) standsIn(p *model.Party, role string) bool {
	switch {
	case j.standard == model.FormatUBL:
		return false
	case role == "buyer":
		return p.Role == "invoicee" || p.Role == "ordered_by" && j.doc.Class == model.ClassOrder
	case j.doc.Class == model.ClassOrder:
		return false
	case p.Role == "payee":
		return j.standard == model.FormatX12
	case j.doc.Class == model.ClassDespatch:
		return p.Role == "ship_from" || p.Role == "consignor"
	}
	return p.Role == "issuer"
}

// sourceFormat returns the format that the document was received in. The codes of a hand-written document are taken to
// be those of the target.
func (j *job) sourceFormat() model.Format {
	if j.doc.MessageType == "" {
		return j.standard
	}
	return model.FormatOf(j.doc.MessageType)
}

// foreign reports whether the document's codes come from other code lists than the target's. XML uses those of EDIFACT.
func (j *job) foreign() bool {
	return (j.sourceFormat() == model.FormatX12) != (j.standard == model.FormatX12)
}

// translate adapts one part of the document to the target.
func (j *job) translate(part any) {
	xml := j.standard == model.FormatUBL
	switch v := part.(type) {
	case *string: // character sets have accented letters only in the composed form
		*v = norm.NFC.String(*v)
	case *model.Line:
		j.checkHandWrittenUnit(&v.Unit)
		j.checkHandWrittenUnit(&v.PriceUnit)
		if xml && j.foreign() {
			v.Unit, v.PriceUnit = draft.PackageUnit(v.Unit), draft.PackageUnit(v.PriceUnit)
		}
	case *model.Party:
		j.translateQualifier(v.Role, &v.Qualifier)
		if v.ID.Scheme == "" && ubl.IsGLN(v.ID.Value) {
			v.ID.Scheme = "0088"
		}
		j.checkHandWrittenParty(v)
		if (v.Role == "delivery" || v.Role == "ship_to") && j.standard == model.FormatX12 && cmp.Or(v.Qualifier, "ST") == "ST" {
			v.Role = j.shipToRole(v)
		} else if v.Role == "ship_to" && xml {
			v.Role = "delivery"
		}
	case *model.Reference:
		j.translateQualifier(v.Role, &v.Qualifier)
	case *model.Date:
		j.translateQualifier(v.Role, &v.Qualifier)
	case *model.Amount:
		j.translateQualifier(v.Role, &v.Qualifier)
	case *model.LineDetail:
		for i := range v.Items { // the reader gives every kind of GTIN the scheme SRV
			if id := &v.Items[i]; j.standard == model.FormatX12 && !j.foreign() && slices.Contains([]string{"UK", "UP", "EN", "EO"}, id.Scheme) {
				id.Scheme, id.Raw = "SRV", id.Scheme
			}
		}
	case *model.Quantity:
		if v.Qualifier == hashTotal && j.doc.MessageType == "" && j.standard == model.FormatX12 {
			j.hashTotal = &v.Quantity
		}
		j.translateQualifier(v.Role, &v.Qualifier)
	case *model.Price:
		j.translateQualifier(v.Role, &v.Qualifier)
		j.requireNative(&v.Specification)
	case *model.Text:
		if v.Role != "" && j.sourceFormat() != j.standard || v.Subject == "F" && (xml || j.foreign()) { // F: free-form
			v.Subject = ""
		}
		if v.Role == "note" && v.Subject == "" && j.doc.Class == model.ClassOrder && j.release == "004010" {
			v.Role = "" // MSG has no subject, and a text without one is a note
		}
		j.requireNative(&v.Subject)
	case *model.Contact:
		if v.Function == "IC" { // information contact: the default
			v.Function = ""
		}
		j.requireNative(&v.Function)
	case *model.Account:
		if xml && slices.Contains([]string{"RB", "RH", "BF", "PB"}, v.Qualifier) { // the party implies whose bank it is
			v.Qualifier = ""
		}
		if xml && v.Institution.Scheme == "25" { // a BIC
			v.Institution.Scheme = ""
		}
	case *model.Tax:
		if v.Function == "7" { // a tax: the default
			v.Function = ""
		}
	case *model.AllowanceCharge:
		v.Code = cmp.Or(v.Code, v.RawCode)
	case *model.PaymentTerm:
		if j.foreign() && j.sourceFormat() == model.FormatX12 && slices.Contains([]string{"01", "03", "05", "08"}, v.Code) {
			v.Code = "" // basic terms, which the other fields describe
		}
		j.requireNative(&v.Code)
	case *model.PackageDetail:
		if j.foreign() && v.Marking == "33E" { // it only announces the SSCC
			v.Marking = ""
		}
	case *model.Detail:
		v.Unmapped = slices.DeleteFunc(v.Unmapped, func(u model.Unmapped) bool { // the level of a lot in an 856
			return strings.HasPrefix(u.Path, "HL.3") && u.Value == "ZZ"
		})
	case *model.Measure:
		j.requireNative(&v.Dimension)
	case *model.NamedLocation:
		j.requireNative(&v.Qualifier)
	case *model.Equipment:
		j.requireNative(&v.Type)
	}
}

// translateQualifier clears a qualifier that the target does not use, so that the role selects another.
func (j *job) translateQualifier(role string, qualifier *string) {
	position := len(*qualifier) > 3 && !strings.HasPrefix(*qualifier, "MAN ") // such as BIG01
	switch {
	case *qualifier == hashTotal:
	case role != "" && j.doc.MessageType != "" && (position || j.sourceFormat() != j.standard || j.standard == model.FormatUBL):
		*qualifier = ""
	default:
		j.requireNative(qualifier)
	}
}

// requireNative rejects a code from another standard, where the same letters usually mean something else.
func (j *job) requireNative(code *string) {
	if *code != "" && j.foreign() {
		j.report(code, draft.NoPlace, "the %s code %q cannot be translated to %s; remove the entry, give it a role, or "+
			`use the target's codes and remove "message_type"`, j.sourceFormat(), *code, j.title)
	}
}
