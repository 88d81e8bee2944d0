package web

import (
	"bytes"
	"encoding/json"
	"fmt"
	"html/template"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/locale"
	"github.com/edigw/edigw/internal/api/status"
)

// Pages use these functions on almost every line, so they have short names.
var (
	say, sayCount, wordOf, textOf, grouped = locale.Say, locale.Count, locale.Word, locale.Text, locale.Number
	at, link                               = api.Path, api.WithQuery
)

var templateFuncs = template.FuncMap{
	"t": textOf, "tn": sayCount, "word": wordOf, "unbroken": unbroken, "splitAfter": strings.SplitAfter,
	"when": timeElement, "dated": wholeDays, "number": grouped, "size": sizeInWords, "json": indented, "auditDetail": auditDetail,
	"at": at, "link": link, "icon": iconElement, "identifierScheme": identifierScheme, "options": optionElements,
	"documentKind": documentKind, "interchangeTabs": interchangeTabs, "partnerSigns": partnerSigns, "partnerReason": partnerReason, "loopbackHost": LoopbackHost,
	"messagePage": api.MessagePage, "receptionPage": api.DeliveryPage, "stateBadges": stateBadges, "deliveryBadges": deliveryBadges,
	"statusTone": statusTone, "destinationPage": destinationPage, "acknowledgementRemedy": status.AcknowledgementRemedy,
	"documentClasses": msgtype.ClassNames,
	"withCurrency":    locale.Amount,
	"faultLabel":      faultLabel,
	"roleLabel":       locale.Role, "adjustmentLabel": locale.Adjustment,
	"sumText": sumText, "capital": capitalised,
	"invoiceTone": invoiceTone, "quantity": locale.Quantity, "specificationName": specificationName,
	"isCredit": isCredit, "signed": signed, "isTestDelivery": isTestDelivery,
	"sentTone": sentTone, "riskTone": riskTone,
	"deliveryResult": deliveryResult, "erpTone": erpTone, "listedKind": listedKind, "listedNumber": listedNumber,
	"list":  func(values ...any) []any { return values },
	"join":  func(between string, list []string) string { return strings.Join(list, between) },
	"has":   slices.Contains[[]string],
	"asset": func(name string) string { return link("/assets/"+name, "v", assets()[name].version) },
}

// timeElement shows a time.Time, a pointer to one or RFC 3339 in UTC; the script makes it
// local, and leaves UTC for who points at it.
func timeElement(value any) template.HTML {
	var t time.Time
	switch v := value.(type) {
	case time.Time:
		t = v
	case *time.Time:
		t = orZero(v)
	case string:
		t, _ = time.Parse(time.RFC3339, v) // none then
	}
	if t.IsZero() {
		return "–"
	}
	return template.HTML(fmt.Sprintf(`<time datetime="%s" title="%[2]s UTC">%[2]s UTC</time>`, t.UTC().Format(time.RFC3339), t.UTC().Format(time.DateTime)))
}

var dayInText = regexp.MustCompile(`\d{4}-\d\d-\d\d`)

// wholeDays keeps the days in a sentence from breaking at their hyphens.
func wholeDays(text string) template.HTML {
	return template.HTML(dayInText.ReplaceAllString(template.HTMLEscapeString(text), "<time>$0</time>"))
}

// optionElements are those of a select: a list of values in the words of a group.
func optionElements(group string, values, chosen any) template.HTML {
	var b strings.Builder
	for _, value := range reflect.ValueOf(values).Seq2() {
		text, selected := fmt.Sprint(value), ""
		if text == fmt.Sprint(chosen) {
			selected = " selected"
		}
		fmt.Fprintf(&b, `<option value="%s"%s>%s</option>`, template.HTMLEscapeString(text), selected, template.HTMLEscapeString(wordOf(group, text)))
	}
	return template.HTML(b.String())
}

func sizeInWords(bytes int64) string {
	size, unit := float64(bytes), ""
	for _, larger := range []string{"size.kib", "size.mib", "size.gib"} {
		if size >= 1024 {
			size, unit = size/1024, larger
		}
	}
	if unit == "" {
		return say("size.bytes", bytes)
	}
	return say(unit, strconv.FormatFloat(size, 'f', 1, 64))
}

func indented(value any) (string, error) {
	var b bytes.Buffer
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false) // the template does
	e.SetIndent("", "  ")
	err := e.Encode(value)
	return b.String(), err
}

func orZero[T any](p *T) (value T) {
	if p != nil {
		value = *p
	}
	return value
}
