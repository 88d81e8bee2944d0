package gateway_test

import (
	"fmt"
	"strconv"
	"sync"
	"testing"

	"github.com/edigw/edigw/gateway"
)

// These tests send corrections that have numbers of their own, and do not name their originals.

func otherSales(n int, withOrders bool) (list []sale) {
	for i := range n {
		s := sale{number: strconv.Itoa(5000 + i), lines: fmt.Sprintf("X%d:SA=2", i)}
		if withOrders {
			s.header = fmt.Sprintf("RFF+ON:46%05d'", i)
		}
		list = append(list, s)
	}
	return list
}

func TestUnnamedCorrectionIsNotPostedBesideAnOldOriginal(t *testing.T) {
	t.Parallel()
	const fewer = "9520001000010:EN=9"
	for name, c := range map[string]struct {
		original, correction string // their headers
		since                []sale
	}{
		"no orders":                {"", "", otherSales(60, false)},
		"it adds the order":        {"", "RFF+ON:4500123'", otherSales(60, true)},
		"it respells the order":    {"RFF+ON:PO 4500123'", "RFF+ON:4500123'", otherSales(60, true)},
		"thousands of other sales": {"", "RFF+ON:4500123'", otherSales(2001, true)},
	} {
		original, correction := sale{header: c.original}, sale{number: "1002", function: "5", header: c.correction, lines: fewer}
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newSalesRig(t)
			r.sell(original)
			r.sell(c.since...)
			if got := r.sell(correction); r.live("1002") != 0 || r.alertCount() != 1 {
				t.Errorf("the correction is %s", got)
			}
		})
	}
	t.Run("in one interchange", func(t *testing.T) {
		t.Parallel()
		r := newSalesRig(t)
		if got := r.sell(append(otherSales(60, false), sale{}, sale{number: "1002", function: "5", lines: fewer})...); r.live("1002") != 0 {
			t.Errorf("the correction is %s", got)
		}
	})
	t.Run("every sale was for other goods", func(t *testing.T) {
		t.Parallel()
		r := newSalesRig(t)
		r.sell(otherSales(300, false)...)
		if got := r.sell(sale{function: "5", lines: "Y:SA=7"}); got != "posted original-not-found" {
			t.Errorf("the correction is %s", got)
		}
	})
}

func TestCorrectionThatCouldNotBeComparedCanBeDecided(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		original bool // arrives after the correction
		choice   gateway.Choice
	}{"its original follows": {true, gateway.Replace}, "it has no original": {false, gateway.ProcessAsNew}} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newSalesRig(t)
			r.sell(otherSales(2000, false)...)
			r.sell(sale{function: "5", day: "21", lines: "9520001000010:EN=9"})
			d := gateway.Decision{Alert: r.alert(), Choice: c.choice, Reason: "confirmed_with_partner", By: anna}
			if c.original {
				r.sell(sale{})
				if err := r.Pool.QueryRow(t.Context(), `select document_id from document where number = '1001'`).Scan(&d.Original); err != nil {
					t.Fatal(err)
				}
			}
			if _, err := r.Decide(t.Context(), d); err != nil {
				t.Fatal(err)
			}
			if r.live("1001") != 1 || r.count(`select count(*) from document where function_code = '5' and superseded_by is null`) != 1 {
				t.Errorf("%q is live", r.liveDocuments())
			}
		})
	}
}

func TestUnnamedCorrectionMeetsAnOriginalThatArrivesAtTheSameMoment(t *testing.T) {
	t.Parallel()
	r := newSalesRig(t)
	const pairs = 30
	for i := range pairs {
		var wg sync.WaitGroup
		for j, function := range []string{"9", "5"} {
			ref := 2*i + j + 1
			s := sale{number: strconv.Itoa(1000 + ref), function: function, lines: fmt.Sprintf("X%d:SA=%d", i, 10-j)}
			wg.Go(func() {
				text := fmt.Sprintf("UNB+UNOC:3+%s+9520002000019:14+261129:1100+%d'%sUNZ+1+%[2]d'", hubA, ref, s.message(1))
				if _, err := r.deliver("acme", "", text); err != nil {
					t.Error(err)
				}
			})
		}
		wg.Wait()
	}
	if live := r.count(`select count(*) from document`); live != pairs || r.alertCount() != pairs {
		t.Errorf("%d documents and %d drifts for %d invoices: %s", live, r.alertCount(), pairs, r.liveDocuments())
	}
}
