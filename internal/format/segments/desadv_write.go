package segments

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/doc/roles"
	"github.com/edigw/edigw/internal/format/draft"
)

// desadv composes a DESADV.
func (c *composer) desadv() {
	d, v := c.doc, cmp.Or(c.doc.Detail.Despatch, &model.Despatch{})
	tree, ok := c.packageTree()
	if !ok {
		return
	}
	c.heading("351")
	c.dtmOfDay("despatch", &v.DespatchDate, d.Detail.Dates)
	c.dtmOfDay("estimated_delivery", &v.EstimatedDelivery, d.Detail.Dates)
	c.dtms(d.Detail.Dates)
	c.grossWeightMEA("AAX", "AAD", &v.GrossWeight, &v.WeightUnit)
	c.meas(d.Detail.Measures)
	c.headerRFFs(&d.OrderReference)
	c.nads(d.Detail.Parties, false)
	c.tods()
	c.tdts(v.Transport)
	for i := range d.Detail.Equipment {
		c.eqd(&d.Detail.Equipment[i])
	}
	// In EANCOM the first CPS stands for the whole shipment. A single outermost package without a label can be that.
	if roots := tree.packages[0]; len(roots) == 1 && len(tree.lines[0]) == 0 && d.Packages[roots[0]].SSCC == "" {
		c.cpsGroup(tree, roots[0], "")
	} else {
		c.cpsGroup(tree, draft.Added, "")
	}
	c.cnts()
}

func (c *composer) grossWeightMEA(purpose, dimension string, weight *model.Number, unit *string) {
	if weight.Valid() {
		c.add(weight, "MEA", purpose, dimension, composite{unit, weight})
	}
}

func (c *composer) eqd(e *model.Equipment) {
	c.add(e, "EQD", &e.Type, &e.ID, composite{&e.Size, "", "", &e.Text}, "", "", &e.Full)
	c.meas(e.Measures)
	for i := range e.Seals {
		c.add(&e.Seals, "SEL", &e.Seals[i])
	}
}

// cpsGroup writes package i with its lines, followed by the packages inside it.
func (c *composer) cpsGroup(tree packageTree, i int, parent string) {
	c.Packages = append(c.Packages, i)
	id := strconv.Itoa(len(c.Packages))
	if i == draft.Added {
		c.add(&c.doc.Packages, "CPS", id)
	} else {
		p := &c.doc.Packages[i]
		c.add(p, "CPS", id, parent, &p.Level)
		c.pacGroup(p)
	}
	for _, line := range tree.lines[i+1] {
		c.desadvLine(line)
	}
	for _, inner := range tree.packages[i+1] {
		c.cpsGroup(tree, inner, id)
	}
}

func (c *composer) pacGroup(p *model.Package) {
	rest := packageDetailOf(p)
	c.ftxs(rest.Texts)
	marked := p.SSCC+p.Marks+rest.Marking != "" || len(rest.Identifiers)+len(rest.References)+len(rest.Dates) > 0
	if !marked && !p.Quantity.Valid() && !p.GrossWeight.Valid() && p.Type+rest.Text+rest.Related+rest.Return == "" &&
		len(rest.Measures)+len(rest.Quantities)+len(rest.Handling) == 0 {
		return
	}
	c.add(p, "PAC", packageCount(p), composite{"", &rest.Related}, composite{&p.Type, "", c.packageAgency(p.Type), &rest.Text}, "", &rest.Return)
	c.grossWeightMEA("PD", "AAB", &p.GrossWeight, &p.WeightUnit)
	c.meas(rest.Measures)
	c.qtys(rest.Quantities)
	for i := range rest.Handling {
		h := &rest.Handling[i]
		c.add(h, "HAN", composite{&h.Code, "", "", &h.Text})
	}
	if !marked {
		return
	}
	marking := "17" // 4233: seller's instructions
	if p.SSCC != "" {
		marking = "33E" // marked with an SSCC
	}
	c.add(p, "PCI", orDefault(&rest.Marking, marking), c.split(&p.Marks, 35, 10))
	c.dtms(rest.Dates)
	if p.SSCC != "" {
		c.add(&p.SSCC, "GIN", "BJ", composite{&p.SSCC, &rest.SSCCTo})
	}
	c.gins(rest.Identifiers)
	for i := range rest.References { // each needs a PCI group of its own
		c.add(&rest.References, "PCI", orDefault(&rest.Marking, marking))
		c.rffs(rest.References[i : i+1])
	}
}

// packageAgency returns element 3055 for a package type. EANCOM 2002 requires it for the codes that GS1 has added to
// Recommendation 21, such as 201 for a Euro pallet.
func (c *composer) packageAgency(code string) string {
	if len(code) == 3 || code == "08" || code == "09" {
		return byRelease(c, "", "9")
	}
	return ""
}

// packageCount returns the number of packages that an entry describes, which defaults to one.
func packageCount(p *model.Package) draft.Value {
	return derived(&p.Quantity, cmp.Or(p.Quantity.String(), "1"))
}

func (c *composer) desadvLine(i int) {
	l, rest := &c.doc.Lines[i], model.LineDetailOf(&c.doc.Lines[i])
	c.Lines = append(c.Lines, i)
	c.linGroup(i, nil)
	c.lineQTYs(l, c.preferred(roles.Quantities, "despatched", "12"))
	c.ali(rest)
	c.serialGINs(&rest.Serials)
	c.gins(rest.Identifiers)
	c.dtms(rest.Dates)
	c.ftxs(rest.Texts)
	c.lineRFFs(l)
	c.locs(rest.Locations)
	if len(rest.Batches) == 0 && l.Batch+l.BestBefore+rest.Expiry != "" {
		c.batchPCI(&l.Batch, &l.BestBefore, &rest.Expiry, &model.Batch{})
	}
	for j := range rest.Batches {
		b := &rest.Batches[j]
		c.batchPCI(&b.Number, &b.BestBefore, &b.Expiry, b)
	}
	for j := range rest.Variances {
		v := &rest.Variances[j]
		c.add(v, "QVR", composite{&v.Quantity, &v.Qualifier}, &v.Discrepancy, &v.Reason)
	}
}

// batchPCI writes the PCI group of one lot. The quantity and the serial numbers come from b.
func (c *composer) batchPCI(number, bestBefore, expiry *string, b *model.Batch) {
	markings := []string{"36E", "39E", "38E"} // 4233: marked with a batch number, a best-before date, an expiry date
	first := slices.IndexFunc([]string{*number, *bestBefore, *expiry}, func(s string) bool { return s != "" })
	c.add(number, "PCI", markings[max(first, 0)])
	c.dtmOfDay("best_before", bestBefore, nil)
	c.dtmOfDay("expiry", expiry, nil)
	if b.Quantity.Valid() {
		c.add(&b.Quantity, "QTY", composite{"12", &b.Quantity, &b.Unit})
	}
	if *number != "" {
		c.add(number, "GIN", "BX", number)
	}
	c.serialGINs(&b.Serials)
}
