package web

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/testkit/webtest"
)

func TestOverviewAndReportWithholdAmounts(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	for _, reference := range []string{"1", "2"} {
		r.Receive("acme", "", webtest.Invoice{Reference: reference, Number: "RE-1", Total: "787.87"}.Text())
	}
	r.Aggregate()
	session := r.sessionOf(accounts.Viewer, 0, 0)
	for _, withheld := range []bool{false, true} {
		if withheld {
			r.MustExec(`update account set amounts_withheld = true`)
		}
		for _, path := range []string{"/", "/?period=24h", "/reports/prevented?period=7d", "/reports/prevented/export?period=7d",
			"/reports/prevented/export?period=7d&rows=invoices"} {
			if a := r.browse(session, http.MethodGet, path, nil); a.Status != http.StatusOK || strings.Contains(a.Body, "787.87") == withheld {
				t.Errorf("%s, withheld %v: %d %s", path, withheld, a.Status, a.Body)
			}
		}
	}
	a := r.browse(session, http.MethodGet, "/reports/prevented?from=2026-02-02&to=2026-02-01", nil)
	if a.Status != http.StatusUnprocessableEntity || !strings.Contains(a.Body, `value="2026-02-01" aria-invalid`) {
		t.Errorf("an invalid period: %d %s", a.Status, a.Body)
	}
}

func TestChartStacksBarsOnARoundScale(t *testing.T) {
	day := time.Date(2026, 11, 1, 0, 0, 0, 0, time.UTC)
	c := newChart("", "day", []time.Time{day, day.AddDate(0, 0, 1)}, []chartSeries{
		{Name: "a", values: []float64{1000, 0}, texts: []string{"", ""}}, {Name: "b", values: []float64{900, 0}, texts: []string{"", ""}}})
	grid := []chartTick{{"100.00%", "0"}, {"75.00%", "500"}, {"50.00%", "1k"}, {"25.00%", "1.5k"}, {"0.00%", "2k"}}
	bars := []chartBar{{"a", "7.50%", "50.00%", "35.00%", "50.00%"}, {"b", "7.50%", "5.00%", "35.00%", "45.00%"}}
	if diff := cmp.Diff(grid, c.Grid) + cmp.Diff(bars, c.Columns[0].Bars); diff != "" || len(c.Columns[1].Bars) > 0 {
		t.Error(diff, c.Columns[1].Bars)
	}
}
