package due

import (
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/edigw/edigw/internal/doc/model"
)

// Payment terms in words are read only if the whole text matches, because any other word may change the date.
const (
	daysWord    = `(?:days|tagen?|jours|dagen|giorni|gg|dias|días|dagar|dager|dage)`
	payWord     = `(?:(?:payment terms:?|payment due|payment|payable|due|zahlbar|zahlungsziel:?|paiement) )?`
	withinWord  = `(?:(?:within|in|innerhalb von|innerhalb|binnen|à|sous) )?`
	netWord     = `(?:net|netto|nets|rein netto|ohne abzug)`
	untilText   = `bis (?:zum )?(\d\d?\.\d\d?\.\d{4})`
	percentText = `\d(?:[.,]\d+)? ?%(?: skonto| discount)?` // a larger percentage may be an instalment
)

var (
	discountText = regexp.MustCompile(`#(?:skonto|verzug)#\S*|^` + payWord + `(?:\d(?:\.\d+)? ?%? ?/ ?\d{1,2}|` +
		percentText + ` ?` + withinWord + `\d{1,2}(?: ` + daysWord + `)?|` +
		withinWord + `\d{1,2} ` + daysWord + ` (?:mit )?` + percentText + `)(?:[ ,;/-]+|$)`)
	netText = regexp.MustCompile(`^` + payWord + `(?:(?:` + netWord + ` )?` + withinWord + `(\d{1,3}) ` + daysWord + `,?(?: ` + netWord + `)?|` +
		`(?:net|netto|n)[ /-]?(\d{1,3})(?: ` + daysWord + `)?)` +
		`(?: (?:from|after|of) (?:the )?(?:invoice date|date of invoice)| (?:ab|nach) rechnungsdatum|( ?eom))?$`)
	lastDiscountText = regexp.MustCompile(`[,;.] \d(?:[.,]\d+)? ?% (?:skonto|discount) ` + withinWord + `\d{1,2} ` + daysWord +
		`(?: ` + untilText + `)?$`)
	datedText = regexp.MustCompile(`^` + payWord + `(?:` + withinWord + `\d{1,3} ` + daysWord + ` )?(?:` + netWord + ` )?` +
		untilText + `(?: ` + netWord + `)?$`)
	instantText = regexp.MustCompile(`^` + payWord + `(?:(?:up)?on receipt|immediately|(?:fällig )?sofort(?: fällig| zahlbar)?)(?:,? ` + netWord + `)?$`)
	monthText   = regexp.MustCompile(`(?i)eom\b|\bprox|\d ?prox|end of (?:the )?month|fin de mois|fine mese|monatsende`)

	// requestText wraps a term in a request for a transfer. supplyDateText states the date of supply, and is no term.
	requestText = regexp.MustCompile(`^bitte (?:überweisen|zahlen) sie den (?:rechnungs|gesamt)?betrag (.+?)` +
		`(?: auf (?:das |unser )?(?:unten ?(?:stehende|genannte|angegebene)s? )?konto)?$`)
	supplyDateText = regexp.MustCompile(`\. (?:das )?rechnungsdatum entspricht dem (?:versand|liefer|leistungs)datum$`)

	codedDiscount = regexp.MustCompile(`#skonto#tage=(\d{1,4})#prozent=([\d.]+)#(basisbetrag)?`)
)

// termInText returns the net term in a text such as "2% 10 days, net 60". stated is false if the text has at most a
// discount. If the text cannot be read, the term yields no date.
func termInText(text string) (t model.PaymentTerm, stated bool) {
	text = strings.TrimSuffix(strings.ToLower(strings.Join(strings.Fields(text), " ")), ".")
	days := codedNetDays(text)
	text = strings.Trim(discountText.ReplaceAllString(text, ""), " .")
	if text == "" && days > 0 {
		return model.PaymentTerm{Period: "D", Count: strconv.Itoa(days)}, true
	}
	text = supplyDateText.ReplaceAllString(text, "")
	text = requestText.ReplaceAllString(text, "$1")
	text = lastDiscountText.ReplaceAllString(text, "")
	if m := netText.FindStringSubmatch(text); m != nil {
		t = model.PaymentTerm{Period: "D", Count: m[1] + m[2]}
		if m[3] != "" {
			t.Relation = endOfMonth
		}
	} else if m := datedText.FindStringSubmatch(text); m != nil {
		if day, err := time.Parse("2.1.2006", m[1]); err == nil {
			t.Dates = []model.Date{{Role: "due", Value: day.Format(time.DateOnly)}}
		}
	} else if instantText.MatchString(text) {
		t.Type = termInstant
	}
	return t, text != ""
}

// codedNetDays returns the net period that an XRechnung codes as its longest discount, of 0% on the whole amount.
// It returns 0 if there is none.
func codedNetDays(text string) int {
	net, longest := 0, 0
	for _, m := range codedDiscount.FindAllStringSubmatch(text, -1) {
		days, _ := strconv.Atoi(m[1]) // the pattern admits only digits
		longest = max(longest, days)
		if strings.Trim(m[2], "0.") == "" && m[3] == "" {
			net = days
		}
	}
	if net < longest {
		return 0
	}
	return net
}

// termsInWords returns the net terms that the invoice states in words.
func (c *calculation) termsInWords() (list []model.PaymentTerm) {
	for _, text := range c.d.Detail.Texts {
		if text.Role != "payment_terms" {
			continue
		}
		if t, stated := termInText(text.Text); stated {
			list = append(list, t)
		}
	}
	for _, coded := range c.terms {
		if t, stated := termInText(coded.Text); stated && (isNet(&coded) || t.Count != "" && discountText.MatchString(strings.ToLower(coded.Text))) {
			list = append(list, t)
		}
	}
	return list
}
