//go:build integration

package gateway_test

import "testing"

// These tests repeat the rule tests with a gateway and PostgreSQL in place of the ledger; see receiver.

func TestResendsLeaveOneLiveDocumentInTheDatabase(t *testing.T) {
	t.Parallel()
	testResendsLeaveOneLiveDocument(t, newMeaningRig)
}

func TestShipNoticeResentInTheNewYearIsAbsorbedInTheDatabase(t *testing.T) {
	t.Parallel()
	testShipNoticeResentInTheNewYearIsAbsorbed(t, newIdentityRig(t))
}

func TestVendorsKnownOnlyByNameKeepTheirOwnRevisionsInTheDatabase(t *testing.T) {
	t.Parallel()
	testVendorsKnownOnlyByNameKeepTheirOwnRevisions(t, newIdentityRig(t))
}

func TestCorrectionUnderAnotherNumberInTheDatabase(t *testing.T) {
	t.Parallel()
	testCorrectionUnderAnotherNumber(t, newIdentityRig)
}

func TestCorrectionOfOtherGoodsIsHeldInTheDatabase(t *testing.T) {
	t.Parallel()
	testCorrectionOfOtherGoodsIsHeld(t, newIdentityRig)
}

func TestDecidingAProbableMatchInTheDatabase(t *testing.T) {
	t.Parallel()
	testDecidingAProbableMatch(t, newHubRig(t))
}

func TestSecondDocumentWithTheSameNumberInTheDatabase(t *testing.T) {
	t.Parallel()
	for _, mode := range []string{"in memory", "too large to retain"} {
		t.Run(mode, func(t *testing.T) {
			t.Parallel()
			r := newHubRig(t)
			if mode != "in memory" {
				r.Retained, r.SpoolDir = 1, t.TempDir()
			}
			testSecondDocumentWithTheSameNumber(t, r)
			if n := r.count(`select count(*) from document where detail->'findings' @> '[{"code": "correction-without-effect"}]'`); n != 1 {
				t.Errorf("%d stored documents say that they had no effect, want 1", n)
			}
			if n := r.count(`select count(*) from document_lock`); n != 0 {
				t.Errorf("%d lock rows were committed", n)
			}
		})
	}
}

func TestFactsDecideAcrossFormatsInTheDatabase(t *testing.T) {
	t.Parallel()
	testFactsDecideAcrossFormats(t, newFormatsRig(t))
}

func TestHeldInvoiceThatAddsAnAccountIsCriticalInTheDatabase(t *testing.T) {
	t.Parallel()
	testHeldInvoiceThatAddsAnAccountIsCritical(t, newFormatsRig(t))
}

func TestCorrectionThatArrivesFirstHoldsItsOriginalInTheDatabase(t *testing.T) {
	t.Parallel()
	testCorrectionThatArrivesFirstHoldsItsOriginal(t, newMeaningRig)
}

func TestFinalInvoiceIsNotAbsorbedByAProvisionalOneInTheDatabase(t *testing.T) {
	t.Parallel()
	testFinalInvoiceIsNotAbsorbedByAProvisionalOne(t, newIdentityRig(t))
}

func TestCodesDecideTheOutcomeInTheDatabase(t *testing.T) {
	t.Parallel()
	testCodesDecideTheOutcome(t, newMeaningRig)
}
