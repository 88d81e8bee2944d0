//go:build integration && long

package scenarios_test

import (
	"net/http"
	"testing"

	"github.com/edigw/edigw/internal/store/accounts"
)

func TestABlockThatThePreviousReleaseLacksPreventsARollback(t *testing.T) {
	r := newRig(t)
	const features = `select coalesce(string_agg(feature, ''), '') from features_in_use()`
	r.advise("L1", 5, lading, 5)
	r.bill("R1", 6, lading, 10, 10)
	r.is("features", r.One(features), "a block by the balance of a shipment (invoices R1)")
	r.decide(accounts.Operator, "reject", "", http.StatusOK, "R1")
	r.is("features after the decision", r.One(features), "")
}

func TestShipmentsAreBalancedUnderAllOfTheirNames(t *testing.T) {
	const byNumber, otherLading = "RFF+AAK:L1'", "RFF+BM:7732'"
	const store, otherStore = "RFF+ON:PO-9'NAD+DP+9522001000014::9'", "RFF+ON:PO-9'NAD+DP+9522002000013::9'"
	cancel := func(r *rig, header string) { r.send("DESADV 351 1", "L1", 5, header, "QTY+12:10'") }
	for name, c := range map[string]struct {
		trade func(*rig)
		want  string
	}{
		"bill of lading, then number, then a credit": {func(r *rig) {
			r.advise("L1", 5, lading, 10)
			r.bill("R1", 5, lading, 10, 10)
			r.bill("R2", 14, byNumber, 10, 9)
			r.expectDuplicates("acme", "R1 R2:blocked")
			r.bill("G1", 14, "RFF+IV:R1'", 10, 10)
		}, "R1 R2 G1"},
		"release of an excess, which lasts": {func(r *rig) {
			r.bill("R1", 5, lading, 10, 10)
			r.bill("R2", 14, byNumber, 10, 9)
			r.advise("L1", 5, lading, 10)
			r.expectDuplicates("acme", "R1 R2:blocked")
			r.releaseByTwo("R2")
			r.bill("R3", 15, "", 3, 10)
		}, "R1 R2 R3"},
		"cancelled advice under a bill of lading": {func(r *rig) {
			r.advise("L1", 5, lading, 10)
			cancel(r, lading)
			r.bill("R1", 6, lading, 10, 10)
		}, "R1:blocked"},
		"advice that is cancelled after the release": {func(r *rig) {
			r.advise("L1", 5, "", 10)
			r.bill("R1", 6, byNumber, 10, 10)
			cancel(r, "")
		}, "R1:blocked"},
		"a cancelled and a live advice": {func(r *rig) {
			r.advise("L1", 5, "", 10)
			r.advise("L2", 6, "", 5)
			cancel(r, "")
			r.bill("R1", 7, "RFF+DQ:L1'RFF+DQ:L2'", 15, 10)
		}, "R1:blocked"},
		"purge of a short advice under a bill of lading": {func(r *rig) {
			r.advise("L1", 5, lading, 5)
			r.bill("R1", 6, lading, 10, 10)
			r.purge("L1")
		}, "R1:blocked"},
		"purge of a cancelled advice": {func(r *rig) {
			r.advise("L1", 5, "", 10)
			cancel(r, "")
			r.bill("R1", 6, byNumber, 10, 10)
			r.purge("L1")
		}, "R1:blocked"},
		"purge of the first invoice": {func(r *rig) {
			r.advise("L1", 5, lading, 10)
			r.bill("R1", 5, lading, 10, 10)
			r.bill("R2", 14, byNumber, 10, 9)
			r.purge("R1")
		}, "R2:blocked"},
		"lost advice that an earlier release accepted, and a smaller delivery": {func(r *rig) {
			r.order(1000)
			r.advise("L1", 5, "", 40)
			r.bill("R1", 5, "RFF+DQ:L1'", 40, 10)
			r.bill("R2", 6, "RFF+DQ:L2'", 40, 10)
			r.releaseByTwo("R2")
			r.MustExec(`update payment set decision = decision #- '{accepted,0,rule}'`)
			r.advise("L3", 7, "", 20)
			r.bill("R3", 7, "RFF+DQ:L3'", 20, 10)
		}, "R1 R2 R3"},
		"two bills of lading": {func(r *rig) {
			r.advise("L1", 5, lading, 5)
			r.advise("L2", 6, otherLading, 6)
			r.bill("R1", 7, lading+otherLading, 50, 10)
		}, "R1:blocked"},
		"equal loads, of which one is advised late": {func(r *rig) {
			r.advise("L1", 5, lading, 10)
			r.bill("R1", 5, onTheFifth, 10, 10)
			r.bill("R2", 5, onTheFifth, 10, 10)
			r.advise("L2", 5, otherLading, 10)
			r.bill("R3", 5, onTheFifth, 10, 10)
		}, "R1 R2 R3!"},
		"stores that exceed their advice": {func(r *rig) {
			r.advise("L1", 5, "", 30)
			r.bill("R1", 5, byNumber+store, 20, 10)
			r.bill("R2", 5, byNumber+otherStore, 20, 10)
		}, "R1 R2:blocked"},
		"advised shares of a truck on consecutive days, with the order": {func(r *rig) {
			r.order(100)
			r.advise("L1", 5, lading+store, 10)
			r.advise("L2", 5, lading+otherStore, 10)
			r.bill("R1", 5, lading+store, 10, 10)
			r.bill("R2", 6, lading+otherStore, 10, 10)
		}, "R1 R2"},
		"release of a price, which confirms no goods": {func(r *rig) {
			r.order(1000)
			r.advise("L1", 5, "", 100)
			r.bill("R1", 5, "RFF+DQ:L1'", 100, 10)
			r.advise("L2", 8, "", 100)
			r.bill("R2", 6, "RFF+DQ:X2'", 100, 12)
			r.decide(accounts.Operator, "release", "", http.StatusOK, "R2")
			r.bill("R3", 9, "", 100, 10)
		}, "R1 R2 R3:blocked"},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRig(t)
			c.trade(r)
			r.expectDuplicates("acme", c.want)
		})
	}
}
