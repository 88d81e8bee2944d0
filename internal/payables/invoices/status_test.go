package invoices

import (
	"fmt"
	"strings"
	"testing"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/api/locale"
	"github.com/edigw/edigw/internal/payables/erp"
)

func TestDerive(t *testing.T) {
	for want, f := range map[string]Facts{
		"received checking gateway":             {},
		"received unchecked erp":                {Unchecked: true},
		"received waiting erp awaiting-receipt": {Payment: "pending", Reason: "awaiting-receipt"},

		"held drift approver":             {Variant: dedup.Quarantined, Proposed: true},
		"held suspected accounts_payable": {Variant: dedup.Accepted, Message: dedup.Held},
		"held failed administrator":       {Variant: dedup.Dead, Message: dedup.DeadWithOne},

		"blocked check-failed approver order-mismatch":    {Payment: "blocked", Reason: "order-mismatch", Proposed: true},
		"blocked erp-problem administrator missing-value": {Payment: "released", Handover: erp.Incomplete, Problem: erp.MissingValue},
		"blocked erp-problem accounts_payable entry-missing": {Payment: "released", Handover: erp.Delivered, Entry: "posted",
			Absent: true, Problem: erp.EntryMissing},

		"blocked set-aside administrator": {SetAside: true},

		"released awaits-reversal accounts_payable remove-entry": {Payment: "released", Handover: erp.Waiting,
			EarlierProblem: erp.RemoveEntry},

		"released released erp":    {Payment: "released", Reason: "order-mismatch"},
		"released sending gateway": {Payment: "released", Handover: erp.Queued, Reported: "refused"},
		"released sent erp":        {Payment: "released", Handover: erp.Delivered, Entry: "taken"},
		"released removed erp":     {Payment: "released", Handover: erp.Delivered, Entry: "refused"},

		"booked booked erp":                       {Payment: "released", Handover: erp.Manual},
		"booked booked-blocked accounts_payable":  {Payment: "blocked", Reported: "posted"},
		"booked booked-rejected accounts_payable": {Payment: "rejected", Reported: "posted"},
		"booked booked-ended accounts_payable remove-entry": {Cancelled: true, Handover: erp.Delivered, Entry: "posted",
			Problem: erp.RemoveEntry},

		"paid paid nobody":                    {Unchecked: true, Reported: "paid"},
		"paid paid accounts_payable overpaid": {Payment: "released", Reason: "overpaid", Attention: true, Reported: "paid"},
		"paid paid-rejected accounts_payable": {Payment: "rejected", Attention: true, Reported: "paid"},
		"paid paid-blocked accounts_payable":  {Payment: "blocked", Attention: true, Reported: "paid"},
		"paid paid-ended nobody":              {Replaced: true, Handover: erp.Withdrawn, Entry: "paid"},

		"rejected rejected nobody":          {Payment: "rejected", Handover: erp.Withdrawn, Reported: "posted"},
		"rejected refused-by-erp nobody":    {Payment: "released", Reported: "refused"},
		"rejected refused-in-review nobody": {Variant: dedup.Accepted, Message: dedup.HeldClosed},
		"rejected invalid supplier":         {Variant: dedup.Rejected, Message: dedup.WithOthers},
		"rejected discarded supplier":       {Variant: dedup.Rejected, Message: dedup.Discarded},

		"not_payable test nobody":         {Test: true, Reported: "paid"},
		"not_payable cancellation nobody": {Cancellation: true},
		"not_payable cancelled nobody":    {Cancelled: true, Replaced: true, Payment: "rejected"},
		"not_payable replaced nobody":     {Replaced: true, Payment: "released"},
		"not_payable information nobody":  {RequestsNothing: true},
	} {
		v := Derive(f)
		if got := strings.TrimSpace(fmt.Sprintln(v.Status, v.Situation, v.Next, v.Cause)); got != want {
			t.Errorf("%+v: got %q, want %q", f, got, want)
		}
		for _, key := range []string{"status." + v.Status, "situation." + v.Situation, "next_actor." + v.Next} {
			if locale.Optional("invoices."+key) == "" {
				t.Errorf("there is no text invoices.%s", key)
			}
		}
	}
}
