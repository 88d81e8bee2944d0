package chain_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/shopspring/decimal"

	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/payables/matching/chain"
)

// The last document is judged. The result has its warnings, and says whether the advices explain the other invoices.
func TestInvoicesAreAddedUpAgainstTheirAdvicesWithoutAnOrder(t *testing.T) {
	const load = "despatch L1 delivery_note=N1 bill_of_lading=71; A 10 | "
	const billed = load + "invoice 1 bill_of_lading=71; A 10 | "
	const cancelled = "despatch L1 bill_of_lading=71 state=cancelled; A 10 | "
	const twoLoads = "despatch L1; A 10 | despatch L2; A 10 | invoice 1; A 10 | "
	const exceeds = " quantity-exceeds-despatch"
	for docs, want := range map[string]string{
		billed + "invoice 2 despatch_advice=L1; A 10 price=9":                                             "2/1" + exceeds + " 20>10",
		billed + "invoice 2 delivery_note=N1; A 1":                                                        "2/1" + exceeds + " 11>10",
		billed + "credit G invoice=1; A 4 | invoice 2 delivery_note=N1; A 4":                              "beside 1",
		billed + "credit G invoice=1; A 4 price=1 | invoice 2 delivery_note=N1; A 4":                      "2/1" + exceeds + " 14>10",
		billed + "invoice 2 despatch_advice=L1; C 10":                                                     "2/1" + exceeds,
		billed + "invoice 2 despatch_advice=L1; F 1 price=90 text=Freight":                                "",
		load + "invoice 1 despatch_advice=L1; A 6 | invoice 2 despatch_advice=L1; A 4":                    "beside 1",
		load + "invoice 1 despatch_advice=L1; A 10; B 20":                                                 "1/2" + exceeds,
		load + "invoice 1 despatch_advice=L1; A 10; B 2":                                                  "",
		load + "invoice 1 despatch_advice=L1; C 10":                                                       "",
		cancelled + "invoice 1 bill_of_lading=71; A 10":                                                   "1" + exceeds,
		cancelled + "despatch L2 bill_of_lading=71; A 10 | invoice 1 bill_of_lading=71; A 10":             "",
		cancelled + "despatch L2; A 5 | invoice 1 delivery_note=L1 delivery_note=L2; A 15":                "1/1" + exceeds + " 15>5",
		load + "despatch L2 bill_of_lading=72; A 6 | invoice 1 bill_of_lading=71 bill_of_lading=72; A 50": "1/1" + exceeds + " 50>16",
		load + "invoice 1 bill_of_lading=71 bill_of_lading=72; A 50":                                      "",
		twoLoads + "invoice 2; A 10":                                                                      "separate load",
		twoLoads + "invoice 2; A 10 | invoice 3; A 10":                                                    "",
	} {
		var advices, invoices []*chain.Document
		for i, part := range strings.Split(docs, "|") {
			if d := parse(t, i, part); d.Class == model.ClassDespatch {
				advices = append(advices, d)
			} else {
				invoices = append(invoices, d)
			}
		}
		last := len(invoices) - 1
		options := chain.Options{AmountTolerance: decimal.NewFromInt(50)}
		balance := chain.BalanceShipments(invoices[last], invoices[:last], advices, options)
		warnings := append(chain.BalanceWithoutOrder(invoices[last], advices, options), balance.Warnings...)
		got := findings([]chain.Link{{Document: invoices[last], Findings: warnings}})
		if len(balance.Beside) > 0 {
			got = append(got, fmt.Sprint("beside ", len(balance.Beside)))
		}
		if balance.SeparateLoad {
			got = append(got, "separate load")
		}
		if strings.Join(got, ", ") != want {
			t.Errorf("%s: got %q, want %q", docs, got, want)
		}
	}
}
