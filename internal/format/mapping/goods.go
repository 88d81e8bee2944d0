package mapping

import (
	"cmp"
	"slices"
	"strings"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/doc/roles"
)

// A search by batch reads Line.Batch, LineDetail.Batches, references with the role "batch" and identifiers with the
// scheme BX or NB. A search by SSCC reads only packages. IndexGoods examines the generic fields of a mapped document, so
// that a batch number or SSCC is found even in a place that its mapper knows nothing about.

// The roles of references that identify goods.
const (
	RoleBatch = "batch"
	roleLabel = "package_label"
)

// tracing is the state of IndexGoods.
type tracing struct {
	*State
	known  map[string]bool // the SSCCs of packages; nil until needed
	labels LineLabels
	doubts []doubtfulLabel

	// The line, package or header that is being examined.
	owner   Enclosure
	batches []model.Reference
	ssccs   []string
	listed  bool // some of ssccs are listed as the contents of the package
}

type doubtfulLabel struct {
	owner         Enclosure
	value, reason string
}

// IndexGoods makes the batch numbers and SSCCs in generic fields searchable, and reports the labels that are not.
func (m *State) IndexGoods() {
	if m.Refused > 0 {
		return
	}
	for _, r := range m.found {
		*r.list = append(*r.list, r.Reference)
	}
	d, t := m.Doc, tracing{State: m}
	for i := range d.Packages {
		dropFalseRange(&d.Packages[i])
	}
	for i := range len(d.Packages) {
		t.owner = Enclosure{Pack: i + 1}
		t.text(d.Packages[i].Marks)
		if p := d.Packages[i].Detail; p != nil {
			t.text(p.Text)
			t.fields(p.References, p.Parties, p.Identifiers, p.Texts)
		}
		t.settlePackage(i + 1)
	}
	for i := range d.Lines {
		if l := d.Lines[i].Detail; l != nil {
			t.owner = Enclosure{Line: i + 1}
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
	m.PackLabelledLines(t.labels)
	for _, label := range t.labels {
		t.known[label.SSCC] = true
	}
	t.owner = Enclosure{}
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
func dropFalseRange(p *model.Package) {
	if d := p.Detail; d != nil && d.SSCCTo != "" && (len(d.SSCCTo) != len(p.SSCC) || !model.IsDigits(d.SSCCTo) || d.SSCCTo < p.SSCC) {
		d.Identifiers, d.SSCCTo = append(d.Identifiers, model.Identifier{Value: d.SSCCTo, Scheme: "BJ", Raw: "to"}), ""
	}
}

func (t *tracing) fields(references []model.Reference, parties []model.Party, identifiers []model.Identifier, texts []model.Text) {
	for i := range references {
		t.reference(&references[i])
	}
	for i := range parties {
		for j := range parties[i].References {
			t.reference(&parties[i].References[j])
		}
	}
	for _, id := range identifiers {
		switch kind := KindOfIdentity(id.Scheme); {
		case id.Scheme == "BX" || id.Scheme == "NB":
		case kind == BatchValue:
			t.batch(id.Scheme, id.Value)
		case kind == LabelValue, t.Interchange.Syntax == "x12" && id.Scheme == "GM":
			t.typed(LabelValue, id.Scheme, id.Value)
			t.listed = t.listed || id.Scheme == "AW"
		case id.Scheme == PackageScheme:
			t.label(id.Value)
		default:
			t.text(id.Value)
		}
	}
	for i := range texts {
		t.text(texts[i].Text)
	}
}

func (t *tracing) reference(r *model.Reference) {
	declared := false
	for _, id := range r.Also {
		if t.Interchange.Syntax == "x12" {
			t.typed(t.KindOfReference(id.Scheme), id.Scheme, id.Value)
		} else if kind := KindOfXMLType(id.Scheme); kind != PlainValue {
			declared = true
			t.typed(kind, id.Scheme, id.Value)
		}
	}
	switch r.Role {
	case RoleBatch:
		if strings.ContainsAny(r.Text, "0123456789") && !model.ValidSSCC(model.TrimSSCC(r.Text)) {
			t.batch("REF03", r.Text)
		}
	case roleLabel:
		if described := t.label(r.Text); !t.label(r.Number) && !described && r.Number != "" {
			t.doubt(r.Number, "is a package label but not a valid SSCC")
		}
	case "":
		t.named(r.Text, r.Number)
		if kind := kindOfName(r.Number); kind != PlainValue {
			t.typed(kind, r.Number, r.Text)
		}
	case "despatch_advice", "delivery_note", "packing_list", "transport_document", "bill_of_lading", "serial", "invoiced_object",
		"meter", "customer_account", "load":
		if !declared && model.ValidSSCC(model.TrimSSCC(r.Number)) && (r.Also == nil || t.Interchange.Syntax == "x12") {
			t.doubt(r.Number, "has the form of an SSCC but was sent as a reference of type "+WordsOf(r.Role))
		}
	}
	t.text(r.Text)
}

// named examines a value that is described by a name, such as an item property.
func (t *tracing) named(name, value string) { t.typed(kindOfName(name), name, value) }

// typed examines a value whose qualifier is of the given kind.
func (t *tracing) typed(kind ValueKind, qualifier, value string) {
	switch {
	case value == "":
	case kind == BatchValue:
		t.batch(qualifier, value)
	case kind != LabelValue:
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
	for start, end := 0, 0; start+len(model.NoSSCC) <= len(text); start = end + 1 {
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
	switch sscc := model.TrimSSCC(value); {
	case !model.ValidSSCC(sscc):
	case t.Doc.Class == model.ClassDespatch:
		t.label(sscc)
	default:
		t.doubt(value, "has the form of an SSCC but is not marked as one")
	}
}

// label records a package label, and reports whether it is a valid SSCC.
func (t *tracing) label(value string) bool {
	sscc := model.TrimSSCC(value)
	if !model.ValidSSCC(sscc) {
		return false
	}
	if !t.isKnown(sscc) {
		t.ssccs = append(t.ssccs, sscc)
		t.known[sscc] = t.owner.Line == 0 // several lines may share a package
	}
	return true
}

func (t *tracing) isKnown(sscc string) bool {
	if t.known == nil {
		t.known = make(map[string]bool, len(t.Doc.Packages))
		for i := range t.Doc.Packages {
			p := &t.Doc.Packages[i]
			if t.known[p.SSCC] = true; p.Detail != nil {
				t.known[p.Detail.SSCCTo] = true
			}
		}
	}
	return t.known[sscc]
}

func (t *tracing) batch(qualifier, number string) {
	if len(number) <= model.MaxIndexed && (t.owner.Line == 0 || number != t.Doc.Lines[t.owner.Line-1].Batch) {
		t.batches = append(t.batches, model.Reference{Role: RoleBatch, Qualifier: Repeatable(qualifier), Number: number})
	}
}

// addBatches adds the batches that were found to a list of references, unless it has them.
func (t *tracing) addBatches(list *[]model.Reference) {
	if t.batches == nil {
		return
	}
	listed := map[string]bool{}
	for _, r := range *list {
		listed[r.Number] = listed[r.Number] || r.Role == RoleBatch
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
		if t.owner = x.owner; !t.isKnown(model.TrimSSCC(x.value)) && !slices.Contains(reported, x.reason) {
			reported = append(reported, x.reason)
			t.Note("value-unmapped", t.location(), "%q %s, so a search by SSCC will not find it", model.Shorten(x.value), x.reason)
		}
	}
}

func (t *tracing) location() edi.Location {
	switch {
	case t.owner.Line > 0:
		return t.InLine(t.owner.Line-1, nil)()
	case t.owner.Pack > 0:
		return t.packageAt(t.owner.Pack - 1)()
	}
	return t.head()
}

// settlePackage stores the batches and SSCCs of the package at a position. A single SSCC is its own if it has none.
func (t *tracing) settlePackage(at int) {
	p := &t.Doc.Packages[at-1]
	if t.batches != nil {
		t.addBatches(&model.EnsurePackageDetail(p).References)
	}
	if len(t.ssccs) == 1 && p.SSCC == "" && !t.listed {
		p.SSCC, p.SSCCValid = t.ssccs[0], true
		t.Places.Units = append(t.Places.Units, model.Unit{SSCC: p.SSCC, At: t.location()})
	} else {
		t.addUnits(at)
	}
	t.batches, t.ssccs, t.listed = nil, nil, false
}

// addUnits adds a package inside parent for each SSCC that was found.
func (t *tracing) addUnits(parent int) {
	if t.ssccs == nil || !t.Fits(len(t.Doc.Lines), len(t.Doc.Packages)+len(t.ssccs)) {
		return
	}
	at := t.location()
	for _, sscc := range t.ssccs {
		t.AddPackage(model.Package{Parent: parent, SSCC: sscc, SSCCValid: true})
		t.Places.Units = append(t.Places.Units, model.Unit{SSCC: sscc, At: at})
	}
}

// settleLine stores the batches and SSCCs of the line with index i.
func (t *tracing) settleLine(i int) {
	l := &t.Doc.Lines[i]
	t.addBatches(&l.Detail.References)
	for _, r := range l.Detail.References {
		if r.Role == RoleBatch {
			l.Batch = cmp.Or(l.Batch, r.Number)
		}
	}
	if t.ssccs != nil {
		at := t.location()
		segment, _ := t.segmentsOf(i)
		for _, sscc := range t.ssccs {
			t.labels = append(t.labels, lineLabel{Unit: model.Unit{SSCC: sscc, At: at}, line: i, segment: segment})
		}
	}
	t.batches, t.ssccs, t.listed = nil, nil, false
}

// kindOfName classifies a name or scheme in words, such as "Lot number" or "SSCC".
func kindOfName(name string) ValueKind {
	switch {
	case name == "":
	case NamesBatch(name):
		return BatchValue
	case len(name) <= len("SSCC number") && strings.HasPrefix(strings.ToUpper(name), "SSCC"), strings.EqualFold(name, "NVE"):
		return LabelValue
	}
	return PlainValue
}

// batchInPhrase returns the number in a text such as "Lot K2611" or "BATCH NO: 7", or else "".
func batchInPhrase(text string) string {
	if text == "" || len(text) > 64 || !strings.Contains("BCLPbclp", text[:1]) {
		return ""
	}
	cut := strings.LastIndexAny(text, " :#=")
	if cut < 0 || !strings.ContainsAny(text[cut+1:], "0123456789") || !NamesBatch(strings.TrimRight(text[:cut], " :#=")) {
		return ""
	}
	return text[cut+1:]
}

// IdentifiesGoods reports whether a reference qualifier denotes a batch or a package label. Such a reference never
// belongs to the party that it follows.
func (m *State) IdentifiesGoods(qualifier string) bool {
	role := m.Role(roles.References, qualifier)
	return role == RoleBatch || role == roleLabel
}

// foundReference is a reference with the list that it belongs to.
type foundReference struct {
	list *[]model.Reference
	model.Reference
}

// AddFound adds a reference to the current line, package or document. It takes effect in IndexGoods, because until then
// a mapper may point into the list.
func (m *State) AddFound(r model.Reference) {
	list := &m.Doc.Detail.References
	switch {
	case m.Line != nil:
		list = &model.EnsureLineDetail(m.Line).References
	case m.PackageAt > 0:
		list = &model.EnsurePackageDetail(m.CurrentPackage()).References
	}
	m.found = append(m.found, foundReference{list, r})
}

// maxFoundValues bounds the unmapped values of a message that are indexed. Further ones raise a finding.
const maxFoundValues = 50_000

// GoodsReference returns the reference under which an unmapped batch number or SSCC is indexed, and false for any other
// value. If declared is set, the kind follows from a qualifier or name rather than from the form of the value.
func (m *State) GoodsReference(kind ValueKind, declared bool, qualifier, value string) (model.Reference, bool) {
	r := model.Reference{Role: RoleBatch, Qualifier: qualifier, Number: value}
	switch {
	case m.foundValues >= maxFoundValues:
		return r, false
	case kind == LabelValue && (declared || m.Doc.Class == model.ClassDespatch) && model.ValidSSCC(model.TrimSSCC(value)):
		r.Role = roleLabel
	case kind != BatchValue || !declared || len(value) > model.MaxIndexed:
		return r, false
	}
	m.foundValues++
	return r, true
}

// Enclosure is the line and the package that enclose an element, as positions from 1. Zero means none.
type Enclosure struct{ Line, Pack int }

// PackageScheme marks an entry of LineDetail.Identifiers as the identifier of a package.
const PackageScheme = "package"

// NamesBatch reports whether the name of an element or item property denotes a batch number.
func NamesBatch(name string) bool {
	if len(name) > len("batch or lot number") {
		return false
	}
	name = strings.ToLower(strings.Join(strings.FieldsFunc(name, func(r rune) bool { return strings.ContainsRune(" _-./", r) }), ""))
	for _, suffix := range [...]string{"id", "number", "nummer", "no", "nr", "code"} {
		name = strings.TrimSuffix(name, suffix)
	}
	switch name {
	case "lot", "batch", "batchlot", "lotbatch", "chargen", "lotto", "lote", "parti":
		return true
	}
	return false
}

// KindOfXMLType classifies a scheme or document type, which is a name or a code of UNCL 1153.
func KindOfXMLType(name string) ValueKind {
	switch name {
	case "BT":
		return BatchValue
	case "LA", "AAT":
		return LabelValue
	}
	return kindOfName(name)
}

// KindOfIdentity classifies a qualifier of UNCL 7405 or 7143. QUIRK: some use BT, the batch qualifier of RFF.
func KindOfIdentity(qualifier string) ValueKind {
	switch qualifier {
	case "BX", "NB", "BT":
		return BatchValue
	case "BJ", "ML", "AW":
		return LabelValue
	case "ON", "PO":
		return OrderValue
	}
	return PlainValue
}

func (m *State) KindOfReference(qualifier string) ValueKind {
	switch m.Role(roles.References, qualifier) {
	case "order", "order_release":
		return OrderValue
	case RoleBatch:
		return BatchValue
	case roleLabel:
		return LabelValue
	}
	return PlainValue
}
