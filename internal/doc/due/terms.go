package due

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/edigw/edigw/internal/doc/model"
)

var (
	// goodsText starts a term with the goods instead of the invoice. ROG is "receipt of goods".
	goodsText = regexp.MustCompile(`(?i)(?:\b|\d)rog\b|receipt of (?:the )?goods|(?:after|from|of) (?:delivery|ship)|` +
		`(?:ab|nach) (?:liefer|waren)|(?:après|de) (?:la )?livraison`)
	paymentText = regexp.MustCompile(`(?i)net|pay|zahl|paiement`)
)

func isNet(t *model.PaymentTerm) bool {
	discount := t.Type == termDiscount || t.Type == termOffer && t.Of == "12" && t.Percent.Sign() > 0 // UNTDID 5245
	return !discount && t.Type != termPenalty
}

// netTerms returns what the invoice says about when to pay without a discount: its coded terms and due dates, or else
// its terms in words, and the terms of its lines. An empty term represents a statement that gives no date.
func (c *calculation) netTerms() []model.PaymentTerm {
	list := c.codedTerms()
	if list == nil {
		list = c.uncodedTerms()
	}
	inHeader, uncovered := list != nil, false
	for i := range c.lines {
		l, before := &c.lines[i], len(list)
		for _, t := range model.LineDetailOf(l).Terms {
			if isNet(&t) && (!inHeader || c.isCoded(&t)) {
				list = append(list, t)
			}
		}
		billed := l.SubOf == "" && (l.NetAmount.Sign() != 0 || !l.NetAmount.Valid() && l.Price.Sign() != 0)
		uncovered = uncovered || billed && len(list) == before
	}
	if !inHeader && list != nil && uncovered {
		list = append(list, model.PaymentTerm{})
	}
	return list
}

// codedTerms returns the net terms and due dates of the header.
func (c *calculation) codedTerms() (list []model.PaymentTerm) {
	for _, t := range c.terms {
		switch due := dayOf(t.Dates, "due"); {
		case isValueDate(t):
		case isNet(&t) && c.isCoded(&t):
			list = append(list, t)
		case t.Type == termDiscount && due != "":
			if end := c.periodEnd(t); end != "" && end < due { // the group states both dates
				list = append(list, model.PaymentTerm{Dates: t.Dates})
			}
		}
	}
	if slices.ContainsFunc(list, c.isPartial) {
		return list
	}
	if len(list) > 0 && list[0].Count != "" { // the header's words describe the coded term
		for _, text := range c.d.Detail.Texts {
			if text.Role == "payment_terms" {
				described := list[0]
				described.Text = text.Text
				list = append(list, described)
			}
		}
	}
	for _, d := range c.d.Detail.Dates {
		if d.Role == "due" {
			list = append(list, model.PaymentTerm{Dates: []model.Date{d}})
		}
	}
	return list
}

// uncodedTerms returns the net terms of a header that codes no period.
func (c *calculation) uncodedTerms() []model.PaymentTerm {
	list := c.termsInWords()
	if list == nil {
		for _, note := range c.d.Detail.Texts {
			if t, _ := termInText(note.Text); (t.Count != "" || t.Dates != nil) && paymentText.MatchString(note.Text) {
				list = append(list, t)
			}
		}
	}
	event, private := "", false
	for _, t := range c.terms {
		if isNet(&t) && !isValueDate(t) {
			event = cmp.Or(event, t.Event)
			// The codes of UNTDID 4277 have one digit. Others name a term that the partners have agreed.
			private = private || c.format == model.FormatEDIFACT && len(t.Code) > 1 && t.Code != "ZZZ"
		}
	}
	for i := range list {
		list[i].Event = cmp.Or(list[i].Event, event)
	}
	if list == nil {
		if start, _ := c.startOf(&model.PaymentTerm{Event: event}); private || start != c.d.IssueDate {
			return []model.PaymentTerm{{}}
		}
	}
	return list
}

// isValueDate reports whether t only states the day that replaces the invoice date in the other terms. GS1 Germany sends
// it as PAT+3 with DTM+209.
func isValueDate(t model.PaymentTerm) bool {
	return t.Type == "3" && t.Count == "" && len(t.Dates) == 1 && dayOf(t.Dates, "value") != ""
}

func (c *calculation) valueDate() string {
	terms := c.terms
	if i := slices.IndexFunc(terms, isValueDate); i >= 0 {
		return dayOf(terms[i].Dates, "value")
	}
	return ""
}

// periodEnd returns the last day of a discount or the last day without a penalty, or "" if it is unknown.
func (c *calculation) periodEnd(t model.PaymentTerm) string {
	if day := dayOf(t.Dates, "discount_until"); day != "" {
		return day
	}
	t.Type, t.Text = "", ""
	t.Dates = slices.DeleteFunc(slices.Clone(t.Dates), func(d model.Date) bool { return d.Role == "due" })
	day, _ := c.dueByTerm(&t)
	return day
}

// allowsDefault reports whether the invoice can be due on day: not before a discount ends, nor after a penalty begins.
func (c *calculation) allowsDefault(day string) bool {
	return !slices.ContainsFunc(c.terms, func(t model.PaymentTerm) bool {
		end := cmp.Or(dayOf(t.Dates, "due"), c.periodEnd(t))
		if t.Type == termPenalty {
			return end != "" && end < day
		}
		return end > day
	})
}

// wordsDisagree reports whether the text of a term gives another period than its codes, or another start.
func (c *calculation) wordsDisagree(t *model.PaymentTerm, start string) bool {
	if t.Text == "" {
		return false
	}
	if goodsText.MatchString(t.Text) && start != dayOf(c.d.Detail.Dates, "delivery") && start != dayOf(c.d.Detail.Dates, "despatch") {
		return true
	}
	words, _ := termInText(t.Text)
	inDays := periodNames[t.Period] == "days" || t.Count == "" && c.isInstant(t)
	return inDays && words.Count != "" && strings.TrimLeft(words.Count, "0") != strings.TrimLeft(t.Count, "0")
}
