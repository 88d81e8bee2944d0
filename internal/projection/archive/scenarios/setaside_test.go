package scenarios_test

import (
	"slices"
	"testing"

	"github.com/edigw/edigw/internal/projection"
	"github.com/edigw/edigw/internal/projection/archive"
	"github.com/edigw/edigw/internal/retention/purge"
)

func TestThePurgeKeepsAnOriginalThatIsSetAside(t *testing.T) {
	t.Parallel()
	r := newRig(t, t.TempDir(), "payloads: 90d")
	list := []original{r.invoice(), r.invoice(), r.invoice()}
	faulty := r.payloadID(list[1])
	r.days(0)
	ctx := projection.WithFaults(t.Context(), projection.Faults{Inject: func(_ string, docs []projection.Document) error {
		if slices.Contains(projection.IDs(docs), faulty) {
			panic("planted")
		}
		return nil
	}})
	if err := drain(ctx, r.worker("one")); err == nil {
		t.Error("the failure was not reported")
	}
	r.exec(`update job_set_aside set retry_at = null`)
	r.days(1)
	r.purge()
	if n := r.count(`archive_pack, unnest(items)`); n != 2 {
		t.Fatalf("%d originals are archived, want the two others", n)
	}

	r.days(500)
	if report := r.tryPurge(); report.State == purge.Done || r.count(`payload where payload_id = '`+faulty.String()+`'`) == 0 {
		t.Fatalf("the purge ended as %s (%s), and has to keep the original", report.State, report.Reason)
	}

	r.change(projection.Retry(archive.Job, faulty))
	r.work()
	r.purge()
	r.expect(true, list...)
	if checked := r.verify(); checked.Originals != 3 || r.count(`job_set_aside`) != 0 || r.count(`payload`) != 0 {
		t.Errorf("after the retry: %+v, %d set aside, %d payloads", checked, r.count(`job_set_aside`), r.count(`payload`))
	}
}
