//go:build integration && long

package complete

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/edigw/edigw/internal/testkit"
	"github.com/edigw/edigw/internal/testkit/phive"
)

var moreSamples = flag.String("invoices", "", "a directory with further invoices")

func TestManyReleasedInvoicesCompleteWithTheSameAmountDue(t *testing.T) {
	t.Parallel()
	checkReleasedInvoicesComplete(t, 1000)
}

// TestPhiveAcceptsCompletedSamples completes every sample with a register entry and without mappings. With -v it prints
// the counts, and each sample that is incomplete or lacks a required value.
func TestPhiveAcceptsCompletedSamples(t *testing.T) {
	t.Parallel()
	type set struct {
		name    string
		samples []sample
	}
	sets := []set{{"repository", samplesIn(t, testkit.Root(t, "."))}, {"random", releasedSamples(t, 30)}}
	if os.Getenv("EDIGW_SAMPLES") != "" {
		sets = append(sets, set{"EDIGW_SAMPLES", samplesIn(t, testkit.SamplePath(t, "edi"))})
	}
	if *moreSamples != "" {
		sets = append(sets, set{"further", samplesIn(t, *moreSamples)})
	}
	dir, results := t.TempDir(), map[string]*Result{}
	path := func(s set, i int) string { return filepath.Join(dir, fmt.Sprintf("%s-%d.xml", s.name, i)) }
	var files []string
	for _, s := range sets {
		for i, sample := range s.samples {
			r := completed(t, sample.registered())
			if results[path(s, i)] = r; r.Complete() {
				checkBooking(t, sample.name, sample.document, r)
				testkit.WriteFile(t, path(s, i), r.UBL)
				files = append(files, path(s, i))
			}
		}
	}
	faults := phive.ValidateUBL(t, files)
	for _, s := range sets {
		var bare, complete, required, accepted int
		gaps := map[string]int{}
		for i, sample := range s.samples {
			r, faults := results[path(s, i)], faults[path(s, i)]
			if completed(t, sample.input()).Complete() {
				bare++
			}
			if !r.Complete() {
				gaps[r.Missing[0].Code]++
				t.Logf("incomplete: %s: %s", sample.name, r.Missing[0].Text)
				continue
			}
			if complete++; len(faults) == 0 {
				accepted++
			}
			if r.Conforms {
				if required++; len(faults) > 0 {
					t.Errorf("%s has the required values, but phive reports %+v", sample.name, faults)
				}
				continue
			}
			for _, g := range r.Warnings {
				if g.Code != GapDueDate {
					t.Logf("lacks a value: %s: %s: %s", sample.name, g.Term, g.Text)
				}
			}
		}
		t.Logf("%s: %d invoices; complete without a register %d, with one %d; with every required value %d; accepted by phive %d; incomplete %v",
			s.name, len(s.samples), bare, complete, required, accepted, gaps)
		if required*10 < complete*9 {
			t.Errorf("%s: only %d of %d completed files conform", s.name, required, complete)
		}
	}
}
