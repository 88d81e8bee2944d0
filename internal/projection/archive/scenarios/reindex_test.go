//go:build integration

package scenarios_test

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/projection/archive"
	"github.com/edigw/edigw/internal/store/documents"
)

// reindex returns the sorted numbers and amounts of the invoices that will block their copies.
func (r *rig) reindex() (string, archive.Checked) {
	r.t.Helper()
	found := map[string]string{}
	r.gateway.Archived = r.archive.Original
	r.archive.Describe = r.gateway.DescribeInvoices
	r.archive.Reindexed = func(_ context.Context, list []documents.Stored) error {
		for _, d := range list {
			found[d.ID.String()] = d.Number + "=" + d.Totals.Payable.Decimal().String()
		}
		return nil
	}
	checked, err := r.archive.Reindex(r.t.Context(), "")
	r.must(err)
	return strings.Join(slices.Sorted(maps.Values(found)), " "), checked
}

const loseDatabase = `delete from archive_pack; delete from archive_cursor;
	delete from inbox; delete from payload; delete from delivery`

func TestInvoicesThatWereHeldWhenArchivedAreReindexedAndNamed(t *testing.T) {
	t.Parallel()
	r := newRig(t, t.TempDir(), "")
	r.invoice()
	r.send("T2", r.interchange("R1", fmt.Sprintf(invoiceBody, 2)).text) // a reused control reference
	r.send("T1", r.interchange("R3", fmt.Sprintf(invoiceBody, 3)).text) // a reused transport ID
	changed := strings.Replace(fmt.Sprintf(invoiceBody, 4), "RE-4", "RE-1", 1)
	r.send("T4", r.interchange("R4", changed).text) // a reused invoice number
	if n := r.count("document"); n != 1 {
		t.Fatalf("%d invoices were posted, want 1", n)
	}
	r.work()
	r.exec(loseDatabase)
	if _, err := r.archive.Verify(t.Context(), "", ""); !errors.Is(err, archive.ErrUnavailable) {
		t.Errorf("verify before reindexing: %v", err)
	}
	if got, _ := r.reindex(); got != "RE-1=1 RE-1=4 RE-2=2 RE-3=3" {
		t.Errorf("protected invoices: %s", got)
	}
	names := strings.Join(slices.Sorted(maps.Keys(r.exportedFiles())), " ")
	if strings.Count(names, "_RE-") != 4 {
		t.Errorf("exported: %s", names)
	}
}

func TestReindexProtectsAndReportsADamagedPack(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	r := newRig(t, dir, "")
	invoice := r.invoice()
	id := r.payloadID(invoice).String()
	r.work()
	for _, c := range []struct{ extension, reason string }{{".zip", "missing"}, {".zip", "altered"}, {".jsonl", "altered"}} {
		r.exec(loseDatabase)
		path := files(t, dir, c.extension)[0]
		intact, err := os.ReadFile(path)
		r.must(err)
		flip(t, path)
		if c.reason == "missing" {
			r.must(os.Remove(path))
		}
		got, checked := r.reindex()
		if got != "RE-1=1" || len(checked.Problems) != 1 || checked.Problems[0].Reason != c.reason {
			t.Errorf("%v: protected %q, with %+v", c, got, checked)
		}
		if r.count(`archive_pack where problem <> ''`) != 1 {
			t.Errorf("%v: the damage is not recorded", c)
		}
		if missing := r.exportedFiles()[archive.MissingName]; strings.Contains(missing, id) != (c.extension == ".zip") {
			t.Errorf("%v: the export lacks %q", c, missing)
		}
		r.must(os.WriteFile(path, intact, 0o600))
		r.reindex()
		if r.verify().Packs != 1 || r.count(`archive_pack where bytes > 0 and length(sha256) = 32`) != 1 {
			t.Errorf("%v: the repaired pack is not intact", c)
		}
		r.expect(true, invoice)
	}
}
