package apiserver

import (
	"cmp"
	"slices"

	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/store/documents"
)

// The columns for orders and order responses follow those for allowances and charges.
var (
	orderColumns = []csvColumn{
		ofOrder("requested_delivery", func(o *model.Order) string { return o.RequestedDelivery }),
		ofOrder("confirmed_delivery", func(o *model.Order) string { return o.ConfirmedDelivery }),
		ofOrder("order_status", func(o *model.Order) string { return o.Status }),
	}
	lineOrderColumns = []csvColumn{
		ofLine("line_requested_delivery", false, func(l *model.Line) string {
			dates := cmp.Or(l.Detail, &model.LineDetail{}).Dates
			if i := slices.IndexFunc(dates, func(d model.Date) bool { return d.Role == "requested_delivery" }); i >= 0 {
				return dates[i].Day()
			}
			return ""
		}),
		ofLine("line_status", false, func(l *model.Line) string { return cmp.Or(l.Detail, &model.LineDetail{}).Status }),
	}
)

func ofOrder(name string, of func(*model.Order) string) csvColumn {
	return ofDocument(name, false, func(d *documents.Stored) string { return of(cmp.Or(d.Detail.Order, &model.Order{})) })
}
