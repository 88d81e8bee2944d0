package due

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/shopspring/decimal"

	"github.com/edigw/edigw/internal/doc/model"
)

// Discount is a cash discount. The zero value means that there is none.
type Discount struct {
	Percent model.Number `json:"percent,omitzero"` // of the amount due
	Until   string       `json:"until,omitempty"`  // its last day; empty if the invoice does not state it clearly
}

// Offered reports whether there is a discount.
func (d Discount) Offered() bool { return d.Percent.Sign() > 0 }

func (d Discount) String() string {
	text := "cash discount of " + d.Percent.Decimal().String() + "%"
	if d.Until != "" {
		text += " until " + d.Until
	}
	return text
}

// DiscountOf returns the largest cash discount that an invoice offers, in codes or else in words.
func DiscountOf(in Input) Discount {
	c := newCalculation(in)
	if !c.isOwed() {
		return Discount{}
	}
	var list []Discount
	add := func(terms []model.PaymentTerm) {
		for _, t := range terms[:min(len(terms), maxTerms)] {
			if isNet(&t) || t.Type == termPenalty {
				continue
			}
			if d := c.codedDiscount(t); d.Offered() && len(list) < maxTerms {
				list = append(list, d)
			}
		}
	}
	add(c.terms)
	for i := range c.lines {
		if detail := c.lines[i].Detail; detail != nil && len(list) == 0 {
			add(detail.Terms)
		}
	}
	if list == nil {
		list = c.discountsInWords()
	}
	if list == nil {
		return Discount{}
	}
	return slices.MaxFunc(list, func(a, b Discount) int { return a.Percent.Decimal().Cmp(b.Percent.Decimal()) })
}

func (c *calculation) codedDiscount(t model.PaymentTerm) Discount {
	percent := t.Percent.Decimal()
	amount, basis := model.AmountWithRole(t.Amounts, "discount"), model.AmountWithRole(t.Amounts, "discount_basis")
	switch {
	case percent.IsPositive() && basis.Valid() && !basis.Decimal().Equal(c.payable.Decimal()):
		percent = c.percentage(basis.Decimal().Mul(percent).Shift(-2))
	case !percent.IsPositive() && amount.Valid():
		percent = c.percentage(amount.Decimal())
	}
	return Discount{Percent: model.NumberOf(percent), Until: cmp.Or(c.periodEnd(t), dayOf(t.Dates, "due"))}
}

// percentage returns the shortest percentage of the amount due that gives an amount, to the cent.
func (c *calculation) percentage(amount decimal.Decimal) (percent decimal.Decimal) {
	total := c.payable.Decimal()
	for digits := range int32(5) {
		percent = amount.Abs().Shift(2).DivRound(total, digits)
		if total.Mul(percent).Shift(-2).Round(2).Equal(amount.Abs().Round(2)) {
			break
		}
	}
	return percent
}

const (
	rateText     = `(?P<rate>\d{1,2}(?:[.,]\d{1,3})?)`
	discountName = `(?:skonto|(?:cash )?discount|escompte|sconto|korting|descuento)`
)

var (
	discountWord = regexp.MustCompile(discountName)
	penaltyWord  = regexp.MustCompile(`verzug|zins|int[eé]r[eê][st]|p[eé]nal|retard|\blate\b|overdue|mora\b|rente\b`)
	clauseText   = regexp.MustCompile(`(?:[.,]\d|[^.,;])+`)
	// deniedDiscount matches "ohne Skonto" and "Escompte pour paiement anticipé : néant".
	deniedDiscount = regexp.MustCompile(
		`\b(?:(?:ohne|kein\pL*|no|without|pas de|sans|aucun|geen|zonder|senza|nessuno?|sin) (?:\pL+ ){0,2}|pas d['’])\pL*` + discountName +
			`|` + discountName + `[\pL :]*[ :](?:néant|aucun|none|not|nicht|kein\pL*|ausgeschlossen)\b`)
	// rateForms find the rate in a clause that names a discount. The last is for a clause that names no penalty.
	rateForms = []*regexp.Regexp{
		regexp.MustCompile(`(?:^|[^\d.,])` + rateText + ` ?% ?(?:de |di |d['’])?` + discountName),
		regexp.MustCompile(discountName + `(?: de| del| of| von| van)?[ :]*` + rateText + ` ?%`),
		regexp.MustCompile(`(?:^|[^\d.,])` + rateText + ` ?%`),
	}
	// discountForms match "2/10, net 30", "2% 10 days" and "10 Tage mit 2% Skonto".
	discountForms = []*regexp.Regexp{
		regexp.MustCompile(`^` + payWord + rateText + ` ?(?:%? ?/|%) ?(?P<days>\d{1,2})(?: ` + daysWord + `)?[ ,;/-]+n(?:et|[ /\d])`),
		regexp.MustCompile(`(?:^|[ ,;])` + rateText + ` ?%(?: skonto| cash discount| discount)?(?: if paid| bei zahlung)? ` + withinWord +
			`(?P<days>\d{1,2}) ` + daysWord),
		regexp.MustCompile(`(?:^|[ ,;])(?P<days>\d{1,2}) ` + daysWord + ` (?:mit |abzüglich )?` + rateText + ` ?%(?: ` + discountName + `)?`),
	}
)

func (c *calculation) discountsInWords() (list []Discount) {
	for _, text := range c.d.Detail.Texts {
		if text.Role == "payment_terms" {
			list = append(list, c.discountsIn(text.Text)...)
		}
	}
	for _, t := range c.terms[:min(len(c.terms), maxTerms)] {
		if t.Type != termPenalty {
			list = append(list, c.discountsIn(t.Text)...)
		}
	}
	return list
}

// discountsIn reads a text of the payment terms. A discount whose period cannot be read is returned without a last day.
func (c *calculation) discountsIn(text string) (list []Discount) {
	if !strings.ContainsAny(text, "%/") {
		return nil
	}
	text = offeredIn(strings.ToLower(strings.Join(strings.Fields(text), " ")))
	if !mentionsDiscount(text) { // the percentage may be a penalty
		return nil
	}
	add := func(phrase, rate, until string) {
		percent, err := decimal.NewFromString(strings.Replace(rate, ",", ".", 1))
		mayBeInstalment := percent.IntPart() >= 10 && !discountWord.MatchString(phrase)
		if err == nil && percent.IsPositive() && !mayBeInstalment {
			list = append(list, Discount{model.NumberOf(percent), until})
		}
	}
	start, _ := c.startOf(&model.PaymentTerm{})
	if goodsText.MatchString(text) || monthText.MatchString(text) {
		start = ""
	}
	for _, form := range discountForms {
		for _, m := range form.FindAllStringSubmatch(text, maxTerms) {
			days, _ := strconv.Atoi(m[form.SubexpIndex("days")]) // the pattern admits only digits
			add(m[0], m[form.SubexpIndex("rate")], after(start, days, "D"))
		}
		if list != nil {
			return list
		}
	}
	for _, clause := range clauseText.FindAllString(text, -1) {
		if !discountWord.MatchString(clause) {
			continue
		}
		forms := rateForms
		if penaltyWord.MatchString(clause) {
			forms = forms[:len(forms)-1]
		}
		for _, form := range forms {
			if m := form.FindStringSubmatch(clause); m != nil {
				add(m[0], m[1], "")
				break
			}
		}
	}
	return list
}

func mentionsDiscount(text string) bool {
	return discountWord.MatchString(text) || discountText.MatchString(text)
}

// offeredIn returns a text without the discounts that it denies, and without its clauses about late payment.
func offeredIn(text string) string {
	return clauseText.ReplaceAllStringFunc(deniedDiscount.ReplaceAllString(text, ""), func(clause string) string {
		if penaltyWord.MatchString(clause) && !mentionsDiscount(clause) {
			return ""
		}
		return clause
	})
}
