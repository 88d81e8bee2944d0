package posting_test

import "testing"

func TestStoriesOfARevisedAdvice(t *testing.T) {
	const (
		cancelled = "advice; advice cancellation -> supersede 1;"
		two       = "advice; advice no=LS-2 pallets=2:2:60;"
	)
	tell(t, []story{
		{"it is replaced twice", `
			advice; advice replacement pallets=1:1:30 -> supersede 1; advice replacement pallets=1:1:20 -> supersede 2`, "3"},
		{"a renumbered replacement cites its own number", "advice; advice no=LS-2 replacement cites=LS-2 pallets=1:1:30 -> supersede 1", "2"},
		{"two replacements cite a delivery note whose advice never arrived", `
			advice no=LS-2 replacement note=DN-1; advice no=LS-3 replacement note=DN-1 pallets=1:1:30 -> supersede 1`, "2"},
		{"a renumbered replacement comes in another format", "advice; advice x12 no=LS-2 replacement -> hold 1", "1"},
		{"it comes through another partner", "advice; advice via=hub no=LS-2 replacement -> hold 1", "1"},
		{"it comes four months later", "advice; advice no=LS-2 replacement date=2026-07-06 -> hold 1", "1"},
		{"it has only the delivery note of an old advice", `
			advice note=DN-1; advice no=LS-2 replacement note=DN-1 pallets=2:2:60,3:3:10 date=2026-07-06`, "1 2"},
		{"a replacement cites a second advice, and takes over its pallet", two + `
			advice replacement cites=LS-2 pallets=1:1:40,2:2:60 -> hold second-shipment`, "1 2"},
		{"a replacement revives a pallet that another supplier has announced since", cancelled + `
			advice no=LS-2 from=bolt; advice replacement date=2026-03-03 -> hold 3`, "3"},

		{"a new original follows the cancellation", cancelled + "advice pallets=1:1:30 -> reissue", "3"},
		{"it was sent before the cancellation", cancelled + "advice pallets=1:1:30 sent=2026-03-02T08:05 ref=99 -> hold", ""},
		{"it has another format", cancelled + "advice x12 pallets=1:1:30 date=2026-03-03 -> hold", ""},
		{"its number is spelled differently", cancelled + "advice no=LS-001 pallets=1:1:30 -> hold", ""},
		{"it names another supplier", cancelled + "advice from=bolt pallets=1:1:30 -> hold", ""},
		{"it is the cancelled advice, generated again", cancelled + "advice date=2026-03-02T11:00 -> hold", ""},
		{"it has the pallet of another supplier's live advice", cancelled + `
			advice no=LS-2 from=bolt pallets=2:2:60; advice pallets=2:2:60 -> hold`, "3"},
		{"it resembles a live advice that names another supplier", `
			advice pallets=:1:40; advice cancellation pallets=:1:40 -> supersede; advice from=bolt pallets=:1:30 -> hold; as-new 3
			advice pallets=:1:30 -> hold`, "4"},
		{"the only original that has arrived has another spelling", `
			advice no=LS-001; advice no=LS-001 cancellation -> supersede; advice replacement pallets=1:1:35 -> hold; as-new 3
			advice cancellation pallets=1:1:35 -> supersede 4; advice pallets=1:1:30 -> hold`, ""},
		{"it could not be compared with all shipments", cancelled + "advice pallets=1:1:30 past-limits -> hold uncompared-shipment", ""},

		{"a cancellation needs no comparison with all shipments", "advice; advice cancellation past-limits -> supersede 1", ""},
		{"nor does a partner with known_document: note", "advice past-limits allow-known", "1"},
		{"that partner replaces an advice under another number", "advice; advice no=LS-2 replacement allow-known -> supersede 1", "2"},
		{"it repeats the pallet of a cancelled advice", cancelled + "advice no=LS-2 allow-known -> post 0", "3"},
		{"it repeats another partner's pallet", "advice via=hub; advice no=LS-2 allow-known -> hold 1", "1"},
		{"its replacement adds the pallet of its second advice", two + `
			advice replacement pallets=1:1:40,2:2:60 allow-known -> supersede 1`, "2 3"},
		{"its replacement adds another partner's pallet", `
			advice; advice via=hub no=LS-2 pallets=2:2:60; advice replacement pallets=1:1:40,2:2:60 allow-known -> hold`, "1 2"},
	})
}

func TestStoriesOfAnAdviceWithAKnownNumber(t *testing.T) {
	long := "26" + numbered("-%d", 30)
	tell(t, []story{
		{"an addition has a further pallet of the same goods", `
			advice note=DN-1; advice addition note=DN-1 pallets=2:1:40 -> post document-known`, "1 2"},
		{"the addition could not be compared with all shipments", `
			advice; advice addition pallets=2:1:40 past-limits -> hold uncompared-shipment`, "1"},
		{"new labels and a delivery note may be a correction", "advice; advice note=DN-1 pallets=2:1:30 -> hold 1", "1"},
		{"new labels under a number that is no delivery note may be a correction", "advice no=A; advice no=A pallets=2:1:30 -> hold 1", "1"},
		{"another partner has used the number months ago, in the last year", `
			advice via=hub date=2025-10-06 pallets=:1:40; advice pallets=:2:60`, "1 2"},
		{"a renumbered advice has an overlong delivery note", "advice note=" + long + "; advice no=LS-2 note=" + long + " -> hold 1", "1"},
		{"a renumbered advice has twenty delivery notes", "advice pallets=:1:40" + numbered(" +RFF+DQ:26-%d", 20) +
			"; advice no=LS-2 pallets=:1:40" + numbered(" +RFF+DQ:26-%d", 20) + " -> hold 1", "1"},
	})
}

func TestStoriesOfAReleasedAdvice(t *testing.T) {
	// Advices 2 and 3 are held, because they have pallet 1 too.
	const onMixedPallet = "advice; advice no=LS-2 pallets=1:2:60%s -> hold 1; advice no=LS-3 pallets=1:3:20%[1]s -> hold 1;"
	const twice = "advice; advice no=LS-2 -> hold 1; advice no=LS-2 -> hold 1;"
	tell(t, []story{
		{"one decision posts two stores' goods on a mixed pallet", stated(onMixedPallet, ",:9:5") + "as-new 2; as-new 3 together", "1 4 5"},
		{"it does not post both with a second pallet in common", stated(onMixedPallet, ",2:9:5") + `
			as-new 2; as-new 3 together -> refuse`, "1 4"},
		{"nor two advices for one pallet that the reviews did not show", `
			advice past-limits -> hold; advice no=LS-2 pallets=1:2:60 past-limits -> hold; as-new 1; as-new 2 together -> refuse`, "3"},
		{"it posts an advice and its cancellation", `
			advice on-hold -> hold; advice no=LS-2 cancellation cites=LS-1 check-accounts new-account -> hold
			as-new 1; as-new 2 together -> supersede 3`, ""},
		{"it applies two versions in order", `
			advice; advice pallets=1:1:30 -> hold 1; advice pallets=1:1:20 -> hold 1; advice pallets=1:1:10 -> hold 1
			replace 2 -> supersede 1; replace 3 together -> supersede 5; replace 4 together -> supersede 6`, "7"},
		{"a second held copy is absorbed", twice + "as-new 2; as-new 3 together -> absorb 4", "1 4"},
		{"also with replace", twice + "as-new 2; replace 3 -> absorb 4", "1 4"},
		{"also if the posted copy can no longer be compared", twice + "as-new 2; replace 3 purged=4 -> absorb 4", "1 4"},
		{"it is not posted again beside a later advice either", twice + `
			as-new 2; advice no=LS-3 allow-known; as-new 3 purged=4 -> !post`, "1 4 5"},
		{"it does not return to a version that shares its pallet", twice + `
			as-new 2; advice no=LS-2 replacement pallets=2:2:60 -> supersede 4; replace 3 original=5 -> refuse`, "1 5"},
		{"nor does it revive one", twice + `
			as-new 2; advice no=LS-2 cancellation -> supersede 4; replace 3 original=5 -> refuse`, "1"},
		{"one decision posts the renumbered advice, and cancels the first", `
			advice; advice no=LS-2 -> hold 1; advice no=LS-3 cancellation -> hold 1; as-new 2; replace 3 together -> supersede 1`, "4"},
		{"a copy under a third number is refused", `
			advice; advice no=LS-2 -> hold 1; advice no=LS-3 -> hold 1; as-new 2; as-new 3 -> refuse`, "1 4"},
		{"the operator names the advice that has arrived since", `
			advice past-limits -> hold; advice no=LS-2; replace 1 original=2 -> supersede 2`, "3"},
		{"an advice that has arrived since shares only the delivery note", `
			advice note=DN-1 past-limits -> hold; advice no=LS-2 note=DN-1 pallets=2:1:40; as-new 1`, "2 3"},
		{"a version that was posted since has been cancelled", `
			advice; advice pallets=1:1:30 -> hold 1; advice replacement pallets=1:1:20 -> supersede; advice cancellation -> supersede
			as-new 2 original=4`, "5"},
		{"process_as_new would leave a newer version with the same pallet", `
			advice; advice no=LS-2 -> hold 1; advice replacement +FTX+AAI+++Gate_4 -> supersede 1; as-new 2 -> refuse`, "3"},
		{"one store's advice on a mixed pallet is corrected", `
			advice; advice no=LS-2 pallets=1:2:60 -> hold; as-new 2
			advice no=LS-2 pallets=1:2:50 -> hold 3; replace 4 -> supersede 3`, "1 5"},
	})
}
