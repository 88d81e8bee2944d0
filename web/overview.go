package web

import (
	"cmp"
	"maps"
	"net/http"
	"slices"
	"time"

	"github.com/shopspring/decimal"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/apiserver"
	"github.com/edigw/edigw/internal/api/locale"
	"github.com/edigw/edigw/internal/doc/model"
)

var overviewPeriods = []string{"24h", "7d", "30d", "90d"}

type overviewView struct {
	api.Overview
	Queue  api.QueueSummary
	Rows   []workRow // the worst of the queue
	Failed []api.OverviewCheck
	// PurgeStalled is set if the last purge failed, was refused or is paused.
	PurgeStalled bool
	// HasERP is set if the first steps are shown and there is an ERP destination.
	HasERP bool

	Period    string
	Periods   []string
	Counted   bool // the figures of the period are complete
	Prevented preventedSummary

	Automation automationView

	Deliveries, Invoices *chart // nil if there are none
	Currency             string
	Currencies           []string // the one with the most invoices first
}

func (v *visit) overview() (err error) {
	view := overviewView{Period: "30d", Periods: overviewPeriods}
	if slices.Contains(overviewPeriods, v.field("period")) {
		view.Period = v.field("period")
	}
	if view.Overview, err = get[api.Overview](v, "/overview"); err != nil {
		return err
	}
	if !view.Received {
		connected, err := getAll[api.ERPDestination](v, "/erp/destinations")
		if err != nil {
			return err
		}
		view.HasERP = len(connected) > 0
	}
	q, err := ask[api.Queue](v, http.MethodGet, queueSource, nil, apiserver.WorstRowsHeader, "true")
	if err != nil {
		return err
	}
	view.Queue, view.Rows = q.OfRows(), workRows(q, workTrail{})
	report, err := get[api.PreventedReport](v, link("/reports/prevented", "period", view.Period))
	if err != nil {
		return err
	}
	activity, err := get[api.Activity](v, link("/reports/activity", "period", view.Period))
	if err != nil {
		return err
	}
	if v.checksPayments() {
		if view.Automation, err = v.loadAutomation(view.Period); err != nil {
			return err
		}
	}
	view.Failed = slices.DeleteFunc(slices.Clone(view.Checks), func(c api.OverviewCheck) bool { return c.Failure == "" })
	view.PurgeStalled = slices.Contains([]string{"failed", "refused", "paused"}, view.Purge)
	view.Counted, view.Prevented = activity.Complete, preventedSummary{PreventedReport: report, Page: link(preventedPath, "period", view.Period)}
	view.Deliveries, view.Currencies = deliveryChart(activity), currenciesByUse(activity)
	if len(view.Currencies) > 0 {
		view.Currency = view.Currencies[max(0, slices.Index(view.Currencies, v.field("currency")))]
		view.Invoices = invoiceChart(activity, view.Currency, v.who.SeesAmounts())
	}
	return v.show("overview", view)
}

func bucketTimes(a api.Activity) (times []time.Time) {
	for _, b := range a.Buckets {
		times = append(times, b.From)
	}
	return times
}

// seriesResults gives the name of an outcome in the list of messages, where it differs from that in the report.
var seriesResults = map[string]string{"received": "deferred", "duplicate": "retry", "quarantined": "held", "refused": "unverified"}

// deliveryChart stacks the deliveries by outcome. It returns nil if there are none.
func deliveryChart(a api.Activity) *chart {
	names := []string{"accepted", "received", "duplicate", "partly", "quarantined", "rejected", "dead", "refused"}
	for _, b := range a.Buckets {
		for _, outcome := range slices.Sorted(maps.Keys(b.Outcomes)) {
			if !slices.Contains(names, outcome) { // a newer release wrote it
				names = append(names, outcome)
			}
		}
	}
	var series []chartSeries
	for _, name := range names {
		result := cmp.Or(seriesResults[name], name)
		s := chartSeries{Name: name, Label: wordOf("lists.result", result),
			Link: link("/messages", "result", result, "after", a.Buckets[0].From.Format(time.RFC3339))}
		var total int64
		for _, b := range a.Buckets {
			n := b.Outcomes[name]
			if name == "duplicate" {
				n = b.Duplicates
			}
			total, s.values, s.texts = total+n, append(s.values, float64(n)), append(s.texts, grouped(n))
		}
		if s.Total = grouped(total); total > 0 {
			series = append(series, s)
		}
	}
	if series == nil {
		return nil
	}
	return newChart(say("overview.deliveries"), a.Step, bucketTimes(a), series)
}

// currenciesByUse returns the currencies of the invoices, the most frequent first.
func currenciesByUse(a api.Activity) []string {
	uses := map[string]int64{}
	for _, b := range a.Buckets {
		for _, c := range b.Currencies {
			if c.Currency != "" {
				uses[c.Currency] += c.Invoices + c.CreditNotes
			}
		}
	}
	return slices.SortedFunc(maps.Keys(uses), func(a, b string) int { return cmp.Or(cmp.Compare(uses[b], uses[a]), cmp.Compare(a, b)) })
}

// invoiceChart shows the amounts of the invoices and credit notes in one currency, or else their numbers.
func invoiceChart(a api.Activity, currency string, amounts bool) *chart {
	text := func(n decimal.Decimal) string {
		if amounts {
			return locale.Amount(model.NumberOf(n), currency)
		}
		return grouped(n)
	}
	var series []chartSeries
	for _, name := range []string{"invoice", "credit_note"} {
		s, total := chartSeries{Name: name, Label: wordOf("overview.series", name)}, decimal.Zero
		for _, b := range a.Buckets {
			var c api.ActivityCurrency
			if i := slices.IndexFunc(b.Currencies, func(c api.ActivityCurrency) bool { return c.Currency == currency }); i >= 0 {
				c = b.Currencies[i]
			}
			count, amount := c.Invoices, c.InvoiceAmount
			if name == "credit_note" {
				count, amount = c.CreditNotes, c.CreditNoteAmount
			}
			n := decimal.NewFromInt(count)
			if amounts {
				n = amount.Decimal()
			}
			total, s.values, s.texts = total.Add(n), append(s.values, n.InexactFloat64()), append(s.texts, text(n))
		}
		if s.Total = text(total); name == "invoice" || total.IsPositive() {
			series = append(series, s)
		}
	}
	return newChart(say("overview.invoices_in", currency), a.Step, bucketTimes(a), series)
}
