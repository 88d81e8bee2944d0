package segments

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/format/draft"
)

// x856Composer holds the state of the hierarchy of an 856: shipment, orders, packages, items and lots.
type x856Composer struct {
	*composer
	tree   packageTree
	levels int
}

// x856 composes an 856.
func (c *composer) x856() {
	d := c.doc
	tree, ok := c.packageTree()
	if !ok {
		return
	}
	w := &x856Composer{composer: c, tree: tree}
	purpose, structure := c.purpose(), "0001" // shipment, order, packaging, item
	if purpose.Text = cmp.Or(purpose.Text, "00"); len(d.Packages) == 0 {
		structure = "0004" // shipment, order, item
	}
	clock := draft.Value{Text: "0000"} // BSN04 is mandatory
	for i := range d.Detail.Dates {
		if date := &d.Detail.Dates[i]; date.Role == "issue" && len(date.Value) > len(d.IssueDate) && date.Day() == d.IssueDate {
			clock = derived(&date.Value, digitsOfDate.Replace(date.Value[len(d.IssueDate):]))
		}
	}
	c.add(d, "BSN", purpose, &d.Number, compactDay(&d.IssueDate), clock, structure)
	orders := w.orders()
	shipment := w.shipment(orders)
	for _, o := range orders {
		parent := shipment
		if *o.number != "" {
			parent = w.level(o.number, shipment, "O")
			c.add(o.number, "PRF", o.number, &o.release.Number, "", dayOfRole(o.reference.Dates, "reference"), &o.reference.Line)
		}
		w.contents(o.packages, o.lines, parent, *o.number)
	}
	c.add(&d.Lines, "CTT", strconv.Itoa(w.levels))
}

// level writes an HL and returns its number.
func (w *x856Composer) level(source any, parent, kind string) string {
	w.levels++
	id := strconv.Itoa(w.levels)
	w.add(source, "HL", id, parent, kind)
	return id
}

// orderLevel is an order with the outermost packages and the unpacked lines that belong to it.
type orderLevel struct {
	number             *string
	reference, release *model.Reference
	packages, lines    []int
}

// orders groups the goods by order, beginning with the document's. A package with goods of several orders belongs to
// the document's order, and its lines name their own.
func (w *x856Composer) orders() (list []*orderLevel) {
	d := w.doc
	byNumber := map[string]*orderLevel{}
	of := func(number *string) *orderLevel {
		if byNumber[*number] == nil {
			byNumber[*number] = &orderLevel{number: number, reference: &model.Reference{}, release: &model.Reference{}}
			list = append(list, byNumber[*number])
		}
		return byNumber[*number]
	}
	last := of(&d.OrderReference)
	for i := range d.Detail.References {
		switch r := &d.Detail.References[i]; r.Role {
		case "order":
			last = of(&r.Number)
			last.reference = r
		case "order_release":
			last.release = r
		}
	}
	for _, i := range w.tree.lines[0] {
		o := of(w.orderOfLine(i))
		o.lines = append(o.lines, i)
	}
	for _, i := range w.tree.packages[0] {
		o := of(cmp.Or(w.orderOfPackage(i, nil), &d.OrderReference))
		o.packages = append(o.packages, i)
	}
	return list
}

func (w *x856Composer) orderOfLine(i int) *string {
	if l := &w.doc.Lines[i]; l.OrderReference != "" {
		return &l.OrderReference
	}
	return &w.doc.OrderReference
}

// orderOfPackage returns the order that all lines in package i share with found, or else the document's order. It
// returns found if the package has no lines.
func (w *x856Composer) orderOfPackage(i int, found *string) *string {
	for _, line := range w.tree.lines[i+1] {
		order := w.orderOfLine(line)
		if found = cmp.Or(found, order); *found != *order {
			found = &w.doc.OrderReference
		}
	}
	for _, inner := range w.tree.packages[i+1] {
		found = w.orderOfPackage(inner, found)
	}
	return found
}

// shipment writes the first level and returns its number.
func (w *x856Composer) shipment(orders []*orderLevel) string {
	d, v := w.doc, cmp.Or(w.doc.Detail.Despatch, &model.Despatch{})
	id := w.level(d, "", "S")
	w.measX12(d.Detail.Measures)
	var counts []*model.Quantity
	for i := range d.Detail.Counts {
		if q := &d.Detail.Counts[i]; q.Role == "packages" {
			counts = append(counts, q)
		}
	}
	first := &model.Quantity{} // shares its TD1 with the weight and volume
	if len(counts) > 0 {
		first, counts = counts[0], counts[1:]
	}
	w.td1(&d.Detail.Counts, &first.Unit, draftValue(&first.Quantity), &v.GrossWeight, &v.WeightUnit, d.Detail.Measures)
	for _, q := range counts {
		w.td1(q, &q.Unit, draftValue(&q.Quantity), &model.Number{}, new(string), nil)
	}
	w.carriers(v.Transport)
	var inPRF []*model.Reference
	for _, o := range orders {
		inPRF = append(inPRF, o.reference)
	}
	w.refs(d.Detail.References, inPRF...)
	w.headerPERs()
	for i := range d.Detail.References {
		r := &d.Detail.References[i]
		if kind, ok := strings.CutPrefix(r.Qualifier, "MAN "); ok {
			w.add(r, "MAN", derived(&r.Qualifier, kind), &r.Number)
		}
	}
	w.dtmOfDayX12("despatch", &v.DespatchDate, d.Detail.Dates)
	w.dtmOfDayX12("estimated_delivery", &v.EstimatedDelivery, d.Detail.Dates)
	w.dtmsX12(d.Detail.Dates)
	w.fobs()
	w.n1Loops(d.Detail.Parties)
	return id
}

// td1 writes the kind, number, weight and volume of packages, if any is known.
func (w *x856Composer) td1(source any, kind *string, count draft.Value, weight *model.Number, unit *string, measures []model.Measure) {
	code := codeX12(kind, packageTypeOf, "CTN", "PLT", "BOX", "BAG", "CAS", "DRM", "ROL")
	if code.Text != "" && (len(code.Text) < 3 || model.IsDigits(code.Text)) {
		w.problem(kind, draft.NoPlace, "X12 has no equivalent of the package type %q; use PX (pallet), CT, BX, BG, CS, "+
			"DR, RO or an X12 packaging code", model.Shorten(*kind))
	}
	volume, net := measureWith(measures, "TD1", "VOL"), measureWith(measures, "TD1", "N")
	if code.Text+count.Text != "" || weight.Valid() || volume.Value.Valid() {
		w.add(source, "TD1", code, count, "", "", "", onlyIf(weight.Valid(), "G"), weight, w.unit(unit), &volume.Value, w.unit(&volume.Unit))
	}
	if net.Value.Valid() {
		w.add(net, "TD1", "", "", "", "", "", "N", &net.Value, w.unit(&net.Unit))
	}
}

// carriers writes TD5 and TD3.
func (w *x856Composer) carriers(list []model.Transport) {
	w.td5s(list)
	if n := len(list); n > 0 && list[n-1].Vehicle != "" {
		w.add(&list[n-1].Vehicle, "TD3", "TL", "", &list[n-1].Vehicle) // a trailer
	}
	for i := range w.doc.Detail.Equipment {
		e := &w.doc.Detail.Equipment[i]
		seal := new(string)
		if len(e.Seals) > 0 {
			seal = &e.Seals[0]
		}
		w.add(e, "TD3", &e.Type, "", &e.ID, "", "", "", "", "", seal, &e.Size)
	}
}

// contents writes lines and packages below the level parent, which belongs to the given order.
func (w *x856Composer) contents(packages, lines []int, parent, order string) {
	for _, i := range lines {
		w.item(i, parent, order)
	}
	for _, i := range packages {
		w.contents(w.tree.packages[i+1], w.tree.lines[i+1], w.pack(i, parent), order)
	}
}

// pack writes the level of package i and returns its number.
func (w *x856Composer) pack(i int, parent string) string {
	p, rest := &w.doc.Packages[i], packageDetailOf(&w.doc.Packages[i])
	w.Packages = append(w.Packages, i)
	kind := "P"
	if p.Level == "3" || p.Level == "" && (p.Type == "PX" || len(w.tree.packages[i+1]) > 0) {
		kind = "T" // tare
	}
	id := w.level(p, parent, kind)
	for j := range rest.Quantities {
		if q := &rest.Quantities[j]; q.Role == "per_package" {
			w.add(q, "PO4", &q.Quantity)
		}
	}
	w.measX12(rest.Measures)
	count := draftValue(&p.Quantity)
	if p.Type != "" {
		count = packageCount(p)
	}
	w.td1(p, &p.Type, count, &p.GrossWeight, &p.WeightUnit, rest.Measures)
	for j := range rest.Quantities {
		if q := &rest.Quantities[j]; q.Role == "packages" && kind == "T" {
			w.td1(q, &q.Unit, draftValue(&q.Quantity), new(model.Number), new(string), nil)
		}
	}
	w.refs(rest.References)
	if p.SSCC != "" { // GM has the application identifier 00 before the SSCC
		w.add(&p.SSCC, "MAN", "GM", derived(&p.SSCC, "00"+p.SSCC), onlyIf(rest.SSCCTo != "", derived(&rest.SSCCTo, "00"+rest.SSCCTo)))
	}
	w.mans(rest.Identifiers)
	w.dtmsX12(rest.Dates)
	w.n1Loops(rest.Parties)
	return id
}

func (w *x856Composer) mans(list []model.Identifier) {
	for i := 0; i < len(list); i++ {
		id := &list[i]
		elements := composite{&id.Scheme, &id.Value}
		if i+1 < len(list) && list[i+1].Raw == "to" {
			i++
			elements = append(elements, &list[i].Value)
		}
		w.add(id, "MAN", elements...)
	}
}

// item writes the level of line i. Lots that have a quantity or date of their own become levels below it.
func (w *x856Composer) item(i int, parent, order string) {
	l, rest := &w.doc.Lines[i], model.LineDetailOf(&w.doc.Lines[i])
	w.Lines = append(w.Lines, i)
	id := w.level(l, parent, "I")
	lotLevels := slices.ContainsFunc(rest.Batches, func(b model.Batch) bool { return b.Quantity.Valid() || b.Expiry != "" })
	more := serialPairs(rest.Serials)
	if !lotLevels {
		more = append(lotPairs(batchNumbers(l)), more...)
	}
	if l.GTIN+l.SupplierItem+l.BuyerItem == "" && len(rest.Items) == 0 {
		w.problem(&l.GTIN, draft.Missing, "an 856 identifies every item by a number; give gtin, supplier_item or buyer_item")
		more = append(more, "ZZ", "0") // keeps the same omission from being reported for LIN
	}
	w.add(l, "LIN", append(composite{w.lineNumber(i)}, w.itemPairs(l, 15, more)...)...)
	unit := w.unit(&l.Unit)
	w.add(l, "SN1", "", &l.Quantity, unit, "", &l.Ordered, onlyIf(l.Ordered.Valid(), unit))
	if own := w.orderOfLine(i); *own != order {
		w.add(own, "PRF", own)
	}
	w.po4(rest)
	w.pids(l)
	w.measX12(rest.Measures)
	w.refs(rest.References)
	w.mans(rest.Identifiers)
	w.dtmOfDayX12("expiry", &rest.Expiry, rest.Dates)
	w.dtmsX12(rest.Dates)
	w.n1Loops(rest.Parties)
	for j := 0; j < len(rest.Batches) && lotLevels; j++ {
		b := &rest.Batches[j]
		w.level(b, id, "ZZ") // element 735 has no code for a lot
		w.add(b, "LIN", "", "LT", &b.Number)
		if b.Quantity.Valid() {
			batchUnit := w.unit(&b.Unit)
			batchUnit.Text = cmp.Or(batchUnit.Text, unit.Text)
			w.add(b, "SN1", "", &b.Quantity, batchUnit)
		}
		w.dtmOfDayX12("expiry", &b.Expiry, nil)
	}
}
