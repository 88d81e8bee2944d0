package posting_test

import "testing"

// heldAccount is held by the new-bank-account check, so its review shows no earlier document.
const heldAccount = " iban=DE02120300000000202051 new-account check-accounts -> hold 0;"

func TestStoriesOfARelease(t *testing.T) {
	tell(t, []story{
		{"replace does not end another supplier's version that the review did not show", `
			invoice from=acme:name; invoice from=bolt:name -> hold; replace 2 -> supersede 1
			invoice from=acme:name items=A:9:10 -> hold 1; replace 4 -> refuse`, "3"},
		{"it does once the operator names that version", `
			invoice from=acme:name; invoice from=bolt:name -> hold; replace 2 -> supersede 1
			invoice from=acme:name items=A:9:10 -> hold 1; replace 4 original=3 -> supersede 3`, "5"},
		{"two held versions replace each other in order, although one names another supplier", `
			invoice from=acme:name; invoice from=bolt:name -> hold 1; invoice from=acme:name items=A:9:10 -> hold 1
			replace 2 -> supersede 1; replace 3 -> supersede 4`, "5"},
		{"the likely original has been purged since the review", `
			invoice; invoice replacement no=2 items=A:9:10 -> hold 1; purge; replace 2 -> refuse`, ""},
		{"an unmarked version follows a correction", `
			invoice replacement; invoice items=A:9:10 -> hold 1; replace 2 -> supersede 1`, "3"},
		{"only its control reference is lower", `
			invoice replacement sent=2026-03-02; invoice items=A:9:10 sent=2026-03-02 ref=99 -> hold 1; replace 2 -> supersede 1`, "3"},
		{"an operator reissues a cancelled invoice", `
			invoice; invoice cancellation -> supersede; invoice items=A:9:10 -> hold; replace 3 -> reissue`, "4"},
		{"a review without an original has nothing to replace", "invoice" + heldAccount + "replace 1", "2"},
		{"it replaces the supplier's invoice that was there at the time", `
			invoice; invoice replacement` + heldAccount + "replace 2 -> supersede 1", "3"},
		{"it reissues the supplier's cancelled invoice", `
			invoice; invoice cancellation -> supersede; invoice replacement date=2026-03-03` + heldAccount + "replace 3 -> reissue", "4"},
		{"it does not end another supplier's invoice that has arrived since", "invoice" + heldAccount + `
			invoice from=bolt; replace 1 -> refuse`, "2"},
		{"nor one that has arrived for the former partner", "invoice" + heldAccount + `
			invoice via=former from=bolt; replace 1 -> refuse`, "2"},
		{"one decision does not post two versions that were never compared", "invoice" + heldAccount + "invoice items=A:9:10" + heldAccount + `
			as-new 1; as-new 2 together -> refuse 3`, "3"},
		{"one decision posts an invoice and its correction", "invoice" + heldAccount + "invoice replacement items=A:9:10" + heldAccount + `
			as-new 1; as-new 2 together -> supersede 3`, "4"},
		{"it does not apply the older of two corrections last", `
			invoice replacement items=A:9:10` + heldAccount + "invoice replacement items=A:8:10" + heldAccount + `
			as-new 2; as-new 1 together -> refuse 3`, "3"},
		{"it does not silently revive an invoice that it has cancelled", "invoice" + heldAccount + "invoice cancellation" + heldAccount +
			"invoice replacement items=A:9:10" + heldAccount + `
			as-new 1; as-new 2 together -> supersede 4; as-new 3 together -> refuse 5`, ""},
	})
}

func TestStoriesOfADrift(t *testing.T) {
	// The second payload omits the first document, and the third has it again.
	const (
		omitted       = "invoice; invoice no=2 items=B:2:8 drift=1 replacing=1;"
		omittedAdvice = "advice; advice no=LS-2 pallets=2:2:60 drift=1 replacing=1;"
	)
	tell(t, []story{
		{"an omitted invoice is restored", omitted + "invoice drift=1 replacing=1,2 -> reissue", "3"},
		{"it has come through a hub since", omitted + `
			invoice via=hub from=acme-trading -> hold; as-new 3; invoice drift=1 replacing=1,2 -> hold`, "4"},
		{"it has come under another spelling since", omitted + `
			invoice no=001 -> hold; as-new 3; invoice drift=1 replacing=1,2 -> hold`, "4"},
		{"the pallet of an omitted advice has been announced since", omittedAdvice + `
			advice no=LS-3 from=bolt; advice drift=1 replacing=1,2 -> hold`, "3"},
		{"an omitted invoice had a live version beside it", `
			invoice; invoice items=A:9:10 -> hold; as-new 2; invoice no=2 items=B:2:8 drift=2 replacing=3
			invoice items=A:9:10 drift=2 replacing=3,4 -> hold`, "1"},
		{"an advice follows one that only an operator has cancelled", omittedAdvice + "advice pallets=1:1:30 -> hold 1", "2"},
		{"the drift only confirms an invoice that the partner has cancelled since", `
			invoice; invoice cancellation -> supersede; invoice confirmation drift=1 replacing=1 -> hold`, ""},
		{"the original can no longer be compared", "invoice; invoice items=A:9:10 drift=1 replacing=1 purged=1 -> supersede 1", "2"},
		{"the drift has the content of the next response in the series", `
			response; response items=A:9:10 allow-known; response items=A:9:10 drift=1 replacing=1 interrupted -> absorb 2`, "2"},
		{"the drift renumbers an advice", "advice; advice no=LS-2 drift=1 replacing=1", "2"},
		{"process_as_new does not apply a correction that moves the payment", `
			invoice iban=DE02120300000000202051; invoice replacement iban=DE89370400440532013000 drift=1 -> hold 1 payment-changed`, "1"},
		{"the operator prefers the payload that arrived first, and nothing shows that it is older", `
			invoice; invoice items=A:9:10 drift=1 replacing=1 -> supersede 1
			invoice items=A:8:10 drift=1 replacing=1,2 waiting-since=2 -> supersede 2`, "3"},
	})
}
