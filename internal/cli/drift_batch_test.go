//go:build integration

package cli

import (
	"regexp"
	"testing"
)

func TestBatchApprovesOnlyWhatWasPreviewed(t *testing.T) {
	t.Parallel()
	o := newOperated(t)
	propose := func(reference string) {
		o.send("accepted", reference, "RG-"+reference, "119.01")
		o.send("drift", reference, "RG-"+reference, "129.01")
		o.expect("anna", 0, "awaiting_approval", "drift", "decide", o.drift("open"), "--decision", "replace", "--reason", "corrected")
	}
	preview := func(total string) string {
		r := o.as("bert", "queue", "approvals")
		code := regexp.MustCompile(`--approve (\w+)`).FindStringSubmatch(r.stderr)
		if code == nil || !regexp.MustCompile(`(?m)^Total.* \+`+total+` EUR$`).MatchString(r.out) {
			t.Fatalf("want a code and a total of %s:\n%s%s", total, r.out, r.stderr)
		}
		return code[1]
	}
	propose("R1")
	outdated := preview("10.00")
	propose("R2")
	o.expect("vera", 0, "in 2 invoices", "queue", "list", "--kind", "approval")
	o.expect("bert", 1, outdated, "queue", "approvals", "--approve", outdated)
	code := preview("20.00")
	o.expect("anna", 1, "2 of 2", "queue", "approvals", "--approve", code)
	o.expect("bert", 0, "resolved", "queue", "approvals", "--approve", code)
	var queue struct{ Counts map[string]int }
	if o.must(&queue, "queue", "list", "-o", "json"); queue.Counts["approval"]+queue.Counts["drift"] != 0 {
		t.Errorf("still queued: %v", queue.Counts)
	}
}
