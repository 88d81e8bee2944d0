package billing

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/doc/docnumber"
	"github.com/edigw/edigw/internal/doc/model"
)

// The limits on the size of a bill.
const (
	maxParts = 64   // further parts are merged, so that they overlap with more rather than less
	maxItems = 2000 // of a part; more count as unknown
	maxMarks = 2000 // of one kind in a part, and citations
	maxLabel = 40   // characters

	maxInherited = 32 // marks of a header that each part repeats; with more, all lines form one part
)

// Of returns the bill of an invoice or credit note, which must have its detail and lines.
func Of(d *model.Document) *Bill {
	w := NewBuilder(d)
	for i := range d.Lines {
		w.Add(&d.Lines[i])
	}
	return w.Bill()
}

// Builder derives a bill from an invoice whose lines are read one at a time.
type Builder struct {
	bill    *Bill
	header  part
	limit   int            // of the number of parts
	places  map[digest]int // of the parts, by their own marks and period
	largest []int64        // the amount of each part's main line
	carried int64          // the sum of the lines for a previous balance
	scratch []mark         // the memory for the marks of a line
}

// NewBuilder reads the header of d, and ignores its lines.
func NewBuilder(d *model.Document) *Builder {
	t := &d.Totals
	b := OfEntry(Entry{Number: d.Number, Date: d.IssueDate, Currency: d.Currency, Amount: t.Due()})
	b.traits = traitsOf(d)
	b.total = cmp.Or(abs(thousandths(t.TaxInclusive)), b.due)
	b.net = cmp.Or(abs(thousandths(t.TaxExclusive)), b.total)
	b.reductions = max(abs(thousandths(t.Allowances))-discounts(d), 0)
	if t.Payable.Valid() && (b.due < b.total || !t.TaxInclusive.Valid()) { // otherwise it is stated, but not deducted
		b.prepaid = max(thousandths(t.Prepaid), 0)
	}

	header := part{marks: make([]mark, 0, 8)}
	b.read(&header, d.Detail.References, d.Detail.Dates, d.Detail.Parties, d.Detail.Locations)
	b.readNotes(d.Detail.Texts)
	header.addNumber(order, d.OrderReference)
	for _, leg := range d.Detail.Transport {
		header.addNumber(transport, leg.Reference)
	}
	if buyer := partyWith(d.Detail.Parties, "buyer", "invoicee"); buyer != nil {
		header.addNumber(buyerVAT, only(unicode.IsDigit, buyer.TaxID))
		header.addNumber(buyerID, buyer.ID.Value)
	}
	b.tidy(&header)
	w := &Builder{bill: b, header: header, limit: maxParts, places: map[digest]int{}}
	if len(header.marks) > maxInherited {
		w.limit = 1
	}
	return w
}

// discounts returns the sum of the allowances that lower the price, and so deduct no earlier invoice.
func discounts(d *model.Document) (sum int64) {
	if d.Detail.Invoice == nil {
		return 0
	}
	for _, a := range d.Detail.Invoice.AllowanceCharges {
		if !a.Charge && (a.Percent.Sign() != 0 || a.Code == "95") { // UNTDID 5189: discount
			sum += abs(thousandths(a.Amount))
		}
	}
	return sum
}

func traitsOf(d *model.Document) (t trait) {
	meaning := msgtype.MeaningOf(d.TypeCode)
	if meaning.Effect == msgtype.Credit || d.Totals.Due().Sign() < 0 {
		t = credit
	}
	switch {
	case meaning.Is(msgtype.Prepayment):
		t |= deposit | instalment
	case d.TypeCode == "326" || d.TypeCode == "x12:PB": // partial invoices
		t |= instalment
	case meaning.Is(msgtype.DebitNote|msgtype.Financial) || d.TypeCode == "295" || d.TypeCode == "x12:SV": // supplements
		t |= adjustment
	case meaning.Is(msgtype.Corrective|msgtype.Cumulative) || d.TypeCode == "385": // consolidated
		t |= restating
	}
	return t
}

// Add adds the next line to the part with its marks and period.
func (w *Builder) Add(l *model.Line) {
	b := w.bill
	own := part{marks: w.scratch[:0], from: w.header.from, to: w.header.to}
	own.addNumber(order, l.OrderReference)
	if x := l.Detail; x != nil {
		b.read(&own, x.References, x.Dates, x.Parties, x.Locations)
		for _, number := range x.Serials {
			own.addNumber(serial, number)
		}
	}
	w.readDescription(&own, l)
	w.scratch = own.marks
	scope := seed.int(own.from).int(own.to).marks(own.marks, func(kind) bool { return true })
	n, known := w.places[scope]
	switch {
	case known:
	case len(b.parts) < w.limit:
		n = len(b.parts)
		w.places[scope] = n
		own.marks = slices.Clone(own.marks)
		b.parts = append(b.parts, own)
		w.largest = append(w.largest, 0)
	default:
		n = w.limit - 1
		b.parts[n].merged = 1
		b.parts[n].marks = append(b.parts[n].marks, own.marks...)
		b.parts[n].extend(own.from, own.to)
	}
	if item, amount := b.addLine(&b.parts[n], l); amount > w.largest[n] {
		w.largest[n] = amount
		b.parts[n].main = item
	}
}

// Bill returns the result. The builder must not be used again.
func (w *Builder) Bill() *Bill {
	b := w.bill
	if len(b.parts) == 0 {
		b.parts = []part{{from: w.header.from, to: w.header.to}}
	}
	subjectKeys := 0
	for i := range b.parts {
		p := &b.parts[i]
		slices.SortStableFunc(p.marks, func(a, b mark) int { return int(a.kind) - int(b.kind) })
		merged := i == w.limit-1
		inherited := slices.DeleteFunc(slices.Clone(w.header.marks), func(m mark) bool { return !merged && p.of(m.kind) != nil })
		p.marks = append(p.marks, inherited...)
		b.tidy(p)
		first, last := p.months()
		subjectKeys += len(p.subjects()) * int(last-first+1)
	}
	if w.carried > b.reductions+b.prepaid {
		b.traits |= carrying
	}
	b.cites = set(b.cites)
	if len(b.cites) > maxMarks || subjectKeys > maxKeys {
		b.traits |= truncated
	}
	b.cites = slices.Clone(b.cites[:min(len(b.cites), maxMarks)])
	return b
}

// amountOf returns the stated or calculated net amount of a line.
func amountOf(l *model.Line) int64 {
	amount := thousandths(l.NetAmount)
	if quantity := l.PricedQuantity(); !l.NetAmount.Valid() && quantity.Valid() && l.Price.Valid() {
		value := quantity.Decimal().Mul(l.Price.Decimal())
		if l.PriceBasis.Sign() > 0 {
			value = value.Div(l.PriceBasis.Decimal())
		}
		amount = thousandths(model.NumberOf(value.Round(2)))
	}
	return amount
}

// addLine adds a line to a part, and returns its item and unsigned amount.
func (b *Bill) addLine(p *part, l *model.Line) (uint32, int64) {
	amount := amountOf(l)
	if amount < 0 && !b.is(credit) {
		b.reductions -= amount
	}
	if amount == 0 && (l.NetAmount.Valid() || !l.Quantity.Valid()) { // text, or free goods
		return 0, 0
	}
	item := seed
	for i, name := range [...]string{l.GTIN, l.SupplierItem, l.BuyerItem, l.Description} {
		if name == "" {
			continue
		}
		item = seed.text(docnumber.Joined(name))
		p.naming |= 1 << i
		break
	}
	p.addNumber(itemFigures, b.figures(l.Description))
	charge := item.int(abs(thousandths(l.Quantity))).int(abs(amount))
	b.lines += uint64(charge)
	p.amount += amount
	p.items = append(p.items, uint32(item))
	p.charges = append(p.charges, uint32(charge))
	return uint32(item), abs(amount)
}

// figures returns the digits of a description, except those of dates, which a reissue may spell in another way.
func (b *Bill) figures(description string) string {
	first := strings.IndexFunc(description, unicode.IsDigit)
	if first < 0 {
		return ""
	}
	var digits strings.Builder
	for word := range strings.FieldsSeq(description[strings.LastIndexByte(description[:first], ' ')+1:]) {
		if len(word) <= 2 && isDigits(word) { // too short for a date
			digits.WriteString(word)
		} else if strings.ContainsFunc(word, unicode.IsDigit) && !b.isDate(word) {
			digits.WriteString(only(unicode.IsDigit, word))
		}
	}
	return digits.String()
}

// isDate reports whether a word is a year close to that of the issue date, alone or with a month and day.
func (b *Bill) isDate(word string) (hasYear bool) {
	for group := range strings.FieldsFuncSeq(word, unicode.IsPunct) {
		if len(group) <= 2 {
			continue
		}
		if year, err := strconv.Atoi(group); err != nil || abs(int64(year-b.year())) > 1 {
			return false
		}
		hasYear = true
	}
	return hasYear
}

// tidy sorts the lists of a part and applies the limits.
func (b *Bill) tidy(p *part) {
	slices.SortStableFunc(p.marks, compareMarks)
	p.marks = slices.CompactFunc(p.marks, func(a, b mark) bool { return compareMarks(a, b) == 0 })
	kept := make([]mark, 0, 16)
	for k := range kinds {
		const few = 4
		if list := p.of(k); k != itemFigures && k != serial || len(list) <= few {
			kept = append(kept, list[:min(len(list), maxMarks)]...)
			if len(list) > maxMarks && k <= siteAddress && k != order {
				b.traits |= truncated
			}
		}
	}
	p.marks = append([]mark(nil), kept...)
	for _, list := range []*[]uint32{&p.items, &p.charges} {
		if *list = set(*list); len(*list) > maxItems {
			*list = nil
		}
	}
}

var referenceKinds = map[string]kind{
	"delivery_note": deliveryNote, "despatch_advice": despatchAdvice, "bill_of_lading": billOfLading, "meter": meter,
	"invoiced_object": object, "customer_account": account, "order": order, "contract": contract, "order_release": callOff,
	"transport_document": transport, "project": project, "customer_reference": buyerReference,
	"buyer_accounting": costCentre, "serial": serial,
}

// read adds the marks and period of a header or line to p, and its citations to b.
func (b *Bill) read(p *part, references []model.Reference, dates []model.Date, parties []model.Party, places []model.NamedLocation) {
	for _, r := range references {
		switch k, ok := referenceKinds[r.Role]; {
		case r.Role == "invoice":
			b.cite(r.Number)
		case r.Qualifier == "ABO" && !ok:
			p.add(invoiceList, r.Number)
		case k == buyerReference || k == costCentre || k == project:
			p.add(k, r.Number)
		case ok:
			p.addNumber(k, r.Number)
		}
	}
	for i := range parties {
		for _, r := range parties[i].References {
			if k := referenceKinds[r.Role]; k == meter || k == account {
				p.addNumber(k, r.Number)
			} else if k == buyerReference {
				p.add(department, r.Number)
			}
		}
	}
	for _, place := range places {
		if place.Qualifier == "7" { // UNTDID 3227: place of delivery
			p.add(siteID, place.ID.Value)
		}
	}
	if site := partyWith(parties, "store", "ultimate_consignee", "delivery", "ship_to", "consignee"); site != nil {
		p.add(siteID, site.ID.Value)
		p.add(siteName, site.Name)
		// Only the first letters count, so that "Str." and "Strasse" are one address.
		if street := strings.Join(slices.Concat(site.Street, site.Address), " "); street != "" {
			p.add(siteAddress, clip(only(unicode.IsLetter, street), 6)+only(unicode.IsDigit, street)+clip(site.City, 4))
		} else if site.Name == "" {
			p.add(siteName, site.City)
		}
	}
	p.readDates(dates)
}

func (p *part) readDates(dates []model.Date) {
	var start, end string
	for _, date := range dates {
		switch date.Role {
		case "period":
			start, end = date.Value, cmp.Or(date.End, date.Value)
		case "period_start":
			start = date.Value
		case "period_end":
			end = date.Value
		case "delivery", "despatch", "service_completion":
			p.add(deliveryDay, date.Day())
		}
	}
	if month, err := time.Parse("2006-01", end); err == nil {
		end = month.AddDate(0, 1, -1).Format(time.DateOnly)
	}
	if from, to := dayOf(start+"-01"), dayOf(end); from != 0 && from < to { // the suffix completes a month
		p.from, p.to = from, to
	} else { // a period of one day is often only the date of the supply
		p.add(deliveryDay, clip(cmp.Or(start, end), len(time.DateOnly)))
	}
}

func (p *part) extend(from, to int64) {
	if from != 0 {
		p.from, p.to = min(cmp.Or(p.from, from), from), max(p.to, to)
	}
}

// addNumber adds a mark unless its value is a placeholder, such as "n/a" or "0".
func (p *part) addNumber(k kind, value string) {
	if significant(value) {
		p.add(k, value)
	}
}

func (p *part) add(k kind, value string) {
	form := docnumber.Joined(value)
	if form == "" {
		return
	}
	m := mark{kind: k, id: idOf(form)}
	if k <= order {
		m.label = clip(value, maxLabel)
		m.deriveSplit()
	}
	p.marks = append(p.marks, m)
}

// partyWith returns the party with the first of the roles that occurs, or nil.
func partyWith(parties []model.Party, roles ...string) *model.Party {
	for _, role := range roles {
		for i := range parties {
			if parties[i].Role == role {
				return &parties[i]
			}
		}
	}
	return nil
}

// clip returns a copy of the first n characters of s.
func clip(s string, n int) string {
	for i := range s {
		if n--; n < 0 {
			s = s[:i]
			break
		}
	}
	return strings.Clone(s)
}
