package apiserver

import (
	"cmp"
	"strings"

	"github.com/shopspring/decimal"

	"github.com/edigw/edigw/internal/doc/model"
)

// The columns for allowances and charges follow the currency columns. Those of the document repeat in each line's row.
var (
	adjustmentColumns     = adjustmentColumnsOf("", func(r csvRow) map[string]string { return r.adjustments })
	lineAdjustmentColumns = append(adjustmentColumnsOf("line_", func(r csvRow) map[string]string { return adjustmentCells(r.figures.Adjustments) }),
		csvColumn{"derived_net_amount", func(r csvRow) string {
			if !r.figures.Derived {
				return ""
			}
			return r.figures.Value.String()
		}, false})
)

// adjustmentColumnsOf returns a sum and an itemised list for charges, and the same for allowances.
func adjustmentColumnsOf(prefix string, cells func(csvRow) map[string]string) (list []csvColumn) {
	for _, name := range []string{"charge_amount", "charges", "allowance_amount", "allowances"} {
		isText := !strings.HasSuffix(name, "_amount")
		list = append(list, csvColumn{prefix + name, func(r csvRow) string { return cells(r)[name] }, isText})
	}
	return list
}

// adjustmentCells returns the values of adjustmentColumnsOf by column name.
func adjustmentCells(list []model.Adjustment) map[string]string {
	if len(list) == 0 {
		return nil
	}
	return map[string]string{
		"charge_amount": adjustmentSum(list, true), "charges": adjustmentList(list, true),
		"allowance_amount": adjustmentSum(list, false), "allowances": adjustmentList(list, false),
	}
}

// csvAmount returns the amount of a with the sign that the sender uses: an ordinary allowance is positive.
func csvAmount(a model.Adjustment) decimal.Decimal {
	if a.Source.Charge {
		return a.Value.Decimal()
	}
	return a.Value.Decimal().Neg()
}

// adjustmentSum returns the sum of the charges or allowances, or "" if there are none or an amount is unknown.
func adjustmentSum(list []model.Adjustment, charge bool) string {
	var sum model.Number
	for _, a := range list {
		if a.Source.Charge != charge {
			continue
		}
		if !a.Value.Valid() {
			return ""
		}
		sum = model.NumberOf(sum.Decimal().Add(csvAmount(a)))
	}
	return sum.String()
}

// maxCSVAdjustments bounds a list, because it is repeated for every line.
const maxCSVAdjustments = 50

// adjustmentList itemises the charges or allowances, such as "FC Freight 40.00 | HD 2% 3.10 (derived)".
func adjustmentList(list []model.Adjustment, charge bool) string {
	var items []string
	for _, a := range list {
		if a.Source.Charge != charge {
			continue
		}
		if len(items) == maxCSVAdjustments {
			items = append(items, "…")
			break
		}
		words := []string{a.Source.Code, a.Source.Reason}
		if a.Source.Percent.Valid() {
			words = append(words, a.Source.Percent.String()+"%")
		}
		if a.Value.Valid() {
			words = append(words, model.NumberOf(csvAmount(a)).String())
		}
		if a.Derived {
			words = append(words, "(derived)")
		}
		items = append(items, cmp.Or(strings.Join(strings.Fields(strings.Join(words, " ")), " "), "?"))
	}
	return strings.Join(items, " | ")
}
