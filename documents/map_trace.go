package documents

import (
	"cmp"
	"slices"
	"strings"

	"github.com/edigw/edigw/documents/roles"
	"github.com/edigw/edigw/edi"
)

// A search by batch reads Line.Batch, LineDetail.Batches, references with the role "batch" and identifiers with the
// scheme BX or NB. A search by SSCC reads only packages. indexGoods examines the generic fields of a mapped document, so
// that a batch number or SSCC is found even in a place that its mapper knows nothing about.

// The roles of references that identify goods.
const (
	roleBatch = "batch"
	roleLabel = "package_label"
)

// tracing is the state of indexGoods.
type tracing struct {
	*mapping
	known  map[string]bool // the SSCCs of packages; nil until needed
	labels lineLabels
	doubts []doubtfulLabel

	// The line, package or header that is being examined.
	owner   enclosure
	batches []Reference
	ssccs   []string
	listed  bool // some of ssccs are listed as the contents of the package
}

type doubtfulLabel struct {
	owner         enclosure
	value, reason string
}

// indexGoods makes the batch numbers and SSCCs in generic fields searchable, and reports the labels that are not.
func (m *mapping) indexGoods() {
	if m.refused > 0 {
		return
	}
	for _, r := range m.found {
		*r.list = append(*r.list, r.Reference)
	}
	d, t := m.doc, tracing{mapping: m}
	for i := range d.Packages {
		d.Packages[i].dropFalseRange()
	}
	for i := range len(d.Packages) {
		t.owner = enclosure{pack: i + 1}
		t.text(d.Packages[i].Marks)
		if p := d.Packages[i].Detail; p != nil {
			t.text(p.Text)
			t.fields(p.References, p.Parties, p.Identifiers, p.Texts)
		}
		t.settlePackage(i + 1)
	}
	for i := range d.Lines {
		if l := d.Lines[i].Detail; l != nil {
			t.owner = enclosure{line: i + 1}
			t.fields(l.References, l.Parties, l.Identifiers, l.Texts)
			t.fields(nil, nil, l.Items, l.Descriptions)
			for _, a := range l.Attributes {
				t.named(a.Name, a.Value)
			}
			for _, serial := range l.Serials {
				t.value(serial)
			}
			t.settleLine(i)
		}
	}
	m.packLabelledLines(t.labels)
	for _, label := range t.labels {
		t.known[label.SSCC] = true
	}
	t.owner = enclosure{}
	t.fields(d.Detail.References, d.Detail.Parties, nil, d.Detail.Texts)
	for _, s := range d.Supporting() {
		t.named(s.Description, s.ID)
	}
	t.addBatches(&d.Detail.References)
	t.addUnits(0)
	t.reportDoubts()
	d.PackageCount = len(d.Packages)
}

// dropFalseRange turns the end of a range into an identifier if it cannot be one, as when a sender lists two unrelated
// marks. A search would otherwise miss that mark, or match SSCCs that were never sent.
func (p *Package) dropFalseRange() {
	if d := p.Detail; d != nil && d.SSCCTo != "" && (len(d.SSCCTo) != len(p.SSCC) || !isDigits(d.SSCCTo) || d.SSCCTo < p.SSCC) {
		d.Identifiers, d.SSCCTo = append(d.Identifiers, Identifier{Value: d.SSCCTo, Scheme: "BJ", Raw: "to"}), ""
	}
}

func (t *tracing) fields(references []Reference, parties []Party, identifiers []Identifier, texts []Text) {
	for i := range references {
		t.reference(&references[i])
	}
	for i := range parties {
		for j := range parties[i].References {
			t.reference(&parties[i].References[j])
		}
	}
	for _, id := range identifiers {
		switch kind := kindOfIdentity(id.Scheme); {
		case id.Scheme == "BX" || id.Scheme == "NB":
		case kind == batchValue:
			t.batch(id.Scheme, id.Value)
		case kind == labelValue, t.ic.Syntax == "x12" && id.Scheme == "GM":
			t.typed(labelValue, id.Scheme, id.Value)
			t.listed = t.listed || id.Scheme == "AW"
		case id.Scheme == packageScheme:
			t.label(id.Value)
		default:
			t.text(id.Value)
		}
	}
	for i := range texts {
		t.text(texts[i].Text)
	}
}

func (t *tracing) reference(r *Reference) {
	declared := false
	for _, id := range r.Also {
		if t.ic.Syntax == "x12" {
			t.typed(t.kindOfReference(id.Scheme), id.Scheme, id.Value)
		} else if kind := kindOfXMLType(id.Scheme); kind != plainValue {
			declared = true
			t.typed(kind, id.Scheme, id.Value)
		}
	}
	switch r.Role {
	case roleBatch:
		if strings.ContainsAny(r.Text, "0123456789") && !validSSCC(trimSSCC(r.Text)) {
			t.batch("REF03", r.Text)
		}
	case roleLabel:
		if described := t.label(r.Text); !t.label(r.Number) && !described && r.Number != "" {
			t.doubt(r.Number, "is a package label but not a valid SSCC")
		}
	case "":
		t.named(r.Text, r.Number)
		if kind := kindOfName(r.Number); kind != plainValue {
			t.typed(kind, r.Number, r.Text)
		}
	case "despatch_advice", "delivery_note", "packing_list", "transport_document", "bill_of_lading", "serial", "invoiced_object":
		if !declared && validSSCC(trimSSCC(r.Number)) && (r.Also == nil || t.ic.Syntax == "x12") {
			t.doubt(r.Number, "has the form of an SSCC but was sent as a reference of type "+wordsOf(r.Role))
		}
	}
	t.text(r.Text)
}

// named examines a value that is described by a name, such as an item property.
func (t *tracing) named(name, value string) { t.typed(kindOfName(name), name, value) }

// typed examines a value whose qualifier is of the given kind.
func (t *tracing) typed(kind valueKind, qualifier, value string) {
	switch {
	case value == "":
	case kind == batchValue:
		t.batch(qualifier, value)
	case kind != labelValue:
		t.text(value)
	case !t.label(value):
		t.doubt(value, "is a package label but not a valid SSCC")
	}
}

// text examines free text or marks: each word may be an SSCC, and the whole a phrase such as "Lot: K2611".
func (t *tracing) text(text string) {
	if number := batchInPhrase(text); number != "" {
		t.batch("text", number)
	}
	for start, end := 0, 0; start+len(noSSCC) <= len(text); start = end + 1 {
		end = len(text)
		if n := strings.IndexAny(text[start:], " \n:;,=#()"); n >= 0 {
			end = start + n
		}
		t.value(text[start:end])
	}
}

// value examines a value of unknown meaning. An invoice has other numbers with the form of an SSCC, such as the GSRN of
// a metering point, so there it is only reported.
func (t *tracing) value(value string) {
	switch sscc := trimSSCC(value); {
	case !validSSCC(sscc):
	case t.doc.Class == ClassDespatch:
		t.label(sscc)
	default:
		t.doubt(value, "has the form of an SSCC but is not marked as one")
	}
}

// label records a package label, and reports whether it is a valid SSCC.
func (t *tracing) label(value string) bool {
	sscc := trimSSCC(value)
	if !validSSCC(sscc) {
		return false
	}
	if !t.isKnown(sscc) {
		t.ssccs = append(t.ssccs, sscc)
		t.known[sscc] = t.owner.line == 0 // several lines may share a package
	}
	return true
}

func (t *tracing) isKnown(sscc string) bool {
	if t.known == nil {
		t.known = make(map[string]bool, len(t.doc.Packages))
		for i := range t.doc.Packages {
			p := &t.doc.Packages[i]
			if t.known[p.SSCC] = true; p.Detail != nil {
				t.known[p.Detail.SSCCTo] = true
			}
		}
	}
	return t.known[sscc]
}

func (t *tracing) batch(qualifier, number string) {
	if len(number) <= maxIndexed && (t.owner.line == 0 || number != t.doc.Lines[t.owner.line-1].Batch) {
		t.batches = append(t.batches, Reference{Role: roleBatch, Qualifier: repeatable(qualifier), Number: number})
	}
}

// addBatches adds the batches that were found to a list of references, unless it has them.
func (t *tracing) addBatches(list *[]Reference) {
	if t.batches == nil {
		return
	}
	listed := map[string]bool{}
	for _, r := range *list {
		listed[r.Number] = listed[r.Number] || r.Role == roleBatch
	}
	for _, r := range t.batches {
		if !listed[r.Number] {
			*list, listed[r.Number] = append(*list, r), true
		}
	}
}

// doubt records a value that may be a package label, but is not indexed from this place.
func (t *tracing) doubt(value, reason string) {
	t.doubts = append(t.doubts, doubtfulLabel{t.owner, value, reason})
}

// reportDoubts notes the first value of each reason that no package has as its SSCC.
func (t *tracing) reportDoubts() {
	var reported []string
	for _, x := range t.doubts {
		if t.owner = x.owner; !t.isKnown(trimSSCC(x.value)) && !slices.Contains(reported, x.reason) {
			reported = append(reported, x.reason)
			t.note("value-unmapped", t.location(), "%q %s, so a search by SSCC will not find it", shorten(x.value), x.reason)
		}
	}
}

func (t *tracing) location() edi.Location {
	switch {
	case t.owner.line > 0:
		return t.inLine(t.owner.line-1, nil)()
	case t.owner.pack > 0:
		return t.packageAt(t.owner.pack - 1)()
	}
	return t.head()
}

// settlePackage stores the batches and SSCCs of the package at a position. A single SSCC is its own if it has none.
func (t *tracing) settlePackage(at int) {
	p := &t.doc.Packages[at-1]
	if t.batches != nil {
		t.addBatches(&p.detail().References)
	}
	if len(t.ssccs) == 1 && p.SSCC == "" && !t.listed {
		p.SSCC, p.SSCCValid = t.ssccs[0], true
		t.places.units = append(t.places.units, Unit{p.SSCC, t.location()})
	} else {
		t.addUnits(at)
	}
	t.batches, t.ssccs, t.listed = nil, nil, false
}

// addUnits adds a package inside parent for each SSCC that was found.
func (t *tracing) addUnits(parent int) {
	if t.ssccs == nil || !t.fits(len(t.doc.Lines), len(t.doc.Packages)+len(t.ssccs)) {
		return
	}
	at := t.location()
	for _, sscc := range t.ssccs {
		t.addPackage(Package{Parent: parent, SSCC: sscc, SSCCValid: true})
		t.places.units = append(t.places.units, Unit{sscc, at})
	}
}

// settleLine stores the batches and SSCCs of the line with index i.
func (t *tracing) settleLine(i int) {
	l := &t.doc.Lines[i]
	t.addBatches(&l.Detail.References)
	for _, r := range l.Detail.References {
		if r.Role == roleBatch {
			l.Batch = cmp.Or(l.Batch, r.Number)
		}
	}
	if t.ssccs != nil {
		at := t.location()
		segment, _ := t.segmentsOf(i)
		for _, sscc := range t.ssccs {
			t.labels = append(t.labels, lineLabel{Unit: Unit{sscc, at}, line: i, segment: segment})
		}
	}
	t.batches, t.ssccs, t.listed = nil, nil, false
}

// kindOfName classifies a name or scheme in words, such as "Lot number" or "SSCC".
func kindOfName(name string) valueKind {
	switch {
	case name == "":
	case namesBatch(name):
		return batchValue
	case len(name) <= len("SSCC number") && strings.HasPrefix(strings.ToUpper(name), "SSCC"), strings.EqualFold(name, "NVE"):
		return labelValue
	}
	return plainValue
}

// batchInPhrase returns the number in a text such as "Lot K2611" or "BATCH NO: 7", or else "".
func batchInPhrase(text string) string {
	if text == "" || len(text) > 64 || !strings.Contains("BCLPbclp", text[:1]) {
		return ""
	}
	cut := strings.LastIndexAny(text, " :#=")
	if cut < 0 || !strings.ContainsAny(text[cut+1:], "0123456789") || !namesBatch(strings.TrimRight(text[:cut], " :#=")) {
		return ""
	}
	return text[cut+1:]
}

// identifiesGoods reports whether a reference qualifier denotes a batch or a package label. Such a reference never
// belongs to the party that it follows.
func (m *mapping) identifiesGoods(qualifier string) bool {
	role := m.role(roles.References, qualifier)
	return role == roleBatch || role == roleLabel
}

// foundReference is a reference with the list that it belongs to.
type foundReference struct {
	list *[]Reference
	Reference
}

// addFound adds a reference to the current line, package or document. It takes effect in indexGoods, because until then
// a mapper may point into the list.
func (m *mapping) addFound(r Reference) {
	list := &m.doc.Detail.References
	switch {
	case m.line != nil:
		list = &m.line.detail().References
	case m.pkg > 0:
		list = &m.pack().detail().References
	}
	m.found = append(m.found, foundReference{list, r})
}

// maxFoundValues bounds the unmapped values of a message that are indexed. Further ones raise a finding.
const maxFoundValues = 50_000

// goodsReference returns the reference under which an unmapped batch number or SSCC is indexed, and false for any other
// value. If declared is set, the kind follows from a qualifier or name rather than from the form of the value.
func (m *mapping) goodsReference(kind valueKind, declared bool, qualifier, value string) (Reference, bool) {
	r := Reference{Role: roleBatch, Qualifier: qualifier, Number: value}
	switch {
	case m.foundValues >= maxFoundValues:
		return r, false
	case kind == labelValue && (declared || m.doc.Class == ClassDespatch) && validSSCC(trimSSCC(value)):
		r.Role = roleLabel
	case kind != batchValue || !declared || len(value) > maxIndexed:
		return r, false
	}
	m.foundValues++
	return r, true
}
