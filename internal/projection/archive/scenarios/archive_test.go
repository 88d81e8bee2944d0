package scenarios_test

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"io"
	"log/slog"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/edigw/edigw/internal/projection"
	"github.com/edigw/edigw/internal/projection/archive"
	"github.com/edigw/edigw/internal/retention/purge"
)

func sum(text string) [32]byte { return sha256.Sum256([]byte(text)) }

func TestByDefaultAnOriginalIsKeptForTenYearsAfterTheEndOfItsYear(t *testing.T) {
	t.Parallel()
	r := newRig(t, "", "")
	invoice, despatch, viaNetwork := r.invoice(), r.deliver("acme", despatchBody, ""), r.deliver("van", invoiceBody, "")
	r.days(80)
	if r.purge(); r.count("archive_pack") > 0 {
		t.Error("originals were copied long before their payloads expire")
	}
	// The payloads expire, then the keys. After 4,019 days, ten years have ended even for an invoice of 1 January.
	for _, days := range []int{50, 320, 3569} {
		r.days(days)
		r.purge()
		r.expect(true, invoice, despatch, viaNetwork)
		if n := r.count("payload"); n > 0 {
			t.Errorf("%d payloads are left", n)
		}
	}
	exhibits, err := r.archive.Evidence(t.Context(), "acme", r.payloadID(invoice), time.Time{})
	if r.must(err); len(exhibits) != 1 || exhibits[0].Name != "../signed entity.eml" {
		t.Fatalf("evidence: %v", exhibits)
	}
	if text, err := io.ReadAll(exhibits[0]); err != nil || string(text) != "header\r\n"+invoice.text {
		t.Errorf("evidence: %q, %v", text, err)
	}
	refs, err := r.archive.AcknowledgementsOf(t.Context(), invoice.Ref)
	r.must(err)
	acks, err := r.archive.Acknowledgements(t.Context(), refs)
	r.must(err)
	receipts, answers := "", 0
	for _, a := range acks {
		receipts, answers = receipts+string(a.Receipt), answers+len(a.Answer)
	}
	if receipts != "receipt" || answers == 0 {
		t.Errorf("acknowledgements: receipts %q, %d bytes of answers", receipts, answers)
	}
	r.days(8)
	r.purge()
	if r.expect(false, invoice, despatch, viaNetwork); r.count("archive_pack")+r.count("archive_chunk") > 0 {
		t.Error("expired packs are left")
	}
}

func TestVerifyNamesMissingAndAlteredObjects(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	r := newRig(t, dir, "")
	var all []original
	for range 4 {
		all = append(all, r.invoice())
		r.work()
	}
	r.days(130)
	r.purge()
	if got := r.verify(); got.Packs != 4 || got.Originals != 4 || len(got.Problems) > 0 {
		t.Fatalf("intact: %+v", got)
	}
	damaged := []string{files(t, dir, ".zip")[0], files(t, dir, ".zip")[1], files(t, dir, ".jsonl")[2]}
	r.must(os.Rename(damaged[0], damaged[0]+".away"))
	flip(t, damaged[1])
	flip(t, damaged[2])
	var want []archive.Problem
	for i, reason := range []string{"missing", "altered", "altered"} {
		want = append(want, archive.Problem{Object: strings.TrimPrefix(damaged[i], dir+"/"), Reason: reason, Originals: 1})
	}
	if diff := cmp.Diff(want, r.verify().Problems); diff != "" {
		t.Error(diff)
	}
	if _, err := r.archive.Original(t.Context(), "acme", r.payloadID(all[1]), 0, 1); !archive.IsFailure(err) {
		t.Errorf("reading from an altered pack: %v", err)
	}
	r.must(os.Rename(damaged[0]+".away", damaged[0]))
	r.verify()
	if s, err := r.archive.Status(t.Context()); err != nil || s.Damaged != 2 {
		t.Errorf("status: %+v, %v", s, err)
	}
}

func TestPacksFollowAChangedLocation(t *testing.T) {
	t.Parallel()
	first, second, third := t.TempDir(), t.TempDir(), t.TempDir()
	r := newRig(t, "", "")
	invoice := r.invoice()
	r.days(130)
	r.purge()
	for _, location := range []string{first, second, third, archive.Database} {
		if location == third { // the operator has moved the files
			r.must(os.Rename(filepath.Join(second, "acme"), filepath.Join(third, "acme")))
		}
		former := r.archive
		r.restart(location)
		r.expect(true, invoice)
		if _, err := former.NewGuard(t.Context()); !errors.Is(err, archive.ErrOtherLocation) {
			t.Errorf("a process with the former setting may purge: %v", err)
		}
		r.work()
		if r.expect(true, invoice); r.count(`archive_pack where location = '`+location+`'`) != 1 || (r.count("archive_chunk") > 0) != (location == archive.Database) {
			t.Errorf("the pack has not moved to %s", location)
		}
	}
	r.restart(first)
	r.restart("")
	if report := r.tryPurge(); report.State != purge.Refused {
		t.Errorf("without the setting, the purge ended as %s", report.State)
	}
}

func TestReindexFindsWhatARestoreHasLost(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	r := newRig(t, dir, "")
	invoice := r.invoice()
	r.work()
	r.exec(`delete from archive_pack; delete from archive_cursor; delete from inbox; delete from payload; delete from delivery`)
	r.must(os.Remove(files(t, dir, ".sha256")[0])) // as after a crash
	r.expect(false, invoice)
	for _, want := range []int{1, 0} {
		if got, err := r.archive.Reindex(t.Context(), ""); err != nil || got.Originals != want || len(got.Problems) > 0 {
			t.Errorf("reindex: %+v, %v; want %d originals", got, err, want)
		}
	}
	if r.expect(true, invoice); r.verify().Packs != 1 {
		t.Errorf("verify: %+v", r.verify())
	}
}

func TestSeveralGatewaysArchiveEachOriginalOnce(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	r := newRig(t, dir, "")
	for range 5 {
		r.invoice()
	}
	r.days(1)
	var all sync.WaitGroup
	for _, name := range []string{"one", "one", "two"} { // equal names defeat the lease
		all.Go(func() {
			if err := drain(t.Context(), r.worker(name)); err != nil {
				t.Error(err)
			}
		})
	}
	all.Wait()
	if got := r.verify(); got.Originals != 5 || len(files(t, dir, "")) != 3 {
		t.Errorf("%+v in %v", got, files(t, dir, ""))
	}
}

func TestAFailingStoreIsReportedAndStopsThePurge(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(t.TempDir(), "unmounted")
	r := newRig(t, dir, "")
	invoice := r.invoice()
	r.days(130)
	if err := drain(t.Context(), r.worker("one")); !errors.Is(err, archive.ErrUnavailable) {
		t.Errorf("the pass: %v", err)
	}
	if s, err := r.archive.Status(t.Context()); err != nil || s.Failure == "" || s.Lag < 129*86400 {
		t.Errorf("status: %+v, %v", s, err)
	}
	if report := r.tryPurge(); report.State != purge.Failed || r.count("payload") != 1 {
		t.Errorf("the purge ended as %s", report.State)
	}
	r.must(os.Mkdir(dir, 0o700))
	r.work()
	r.purge()
	r.expect(true, invoice)
	if s, err := r.archive.Status(t.Context()); err != nil || s.Failure != "" || s.Lag != 0 || r.count("payload") > 0 {
		t.Errorf("status: %+v, %v", s, err)
	}
}

func TestTheLogReportsARecoveryOnlyWhenTheStoreWorksAgain(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(t.TempDir(), "unmounted")
	r := newRig(t, dir, "")
	r.invoice()
	r.days(130)
	var log strings.Builder
	runner := projection.NewRunner(slog.New(slog.NewTextHandler(&log, nil)),
		projection.Projection{Name: archive.Job, Pass: func(ctx context.Context) (bool, error) { return r.worker("one").Pass(ctx) }})
	wantRecoveries := func(when string, want int) {
		t.Helper()
		if err := runner.CatchUp(t.Context(), archive.Job); err != nil || strings.Count(log.String(), "projection recovered") != want {
			t.Errorf("%s: error %v, want %d recoveries in the log:\n%s", when, err, want, &log)
		}
	}
	if err := runner.CatchUp(t.Context(), archive.Job); !errors.Is(err, archive.ErrUnavailable) {
		t.Fatalf("the first pass: %v", err)
	}
	r.exec(`update service_health set due_at = now() + interval '1 minute'`)
	wantRecoveries("before the next attempt", 0)
	r.exec(`update archive set worker = 'two', lease_until = now() + interval '2 minutes'`)
	wantRecoveries("during another gateway's attempt", 0)
	r.must(os.Mkdir(dir, 0o700))
	r.work()
	wantRecoveries("after a successful attempt", 1)
}

func TestArchiveAndExportAreCheckedWithStandardTools(t *testing.T) {
	t.Parallel()
	dir, unpacked := t.TempDir(), t.TempDir()
	r := newRig(t, dir, "")
	r.invoice()
	r.days(2)
	from := r.Now()
	archived := r.invoice()
	r.work()
	fresh := r.invoice()
	var export bytes.Buffer
	r.must(r.archive.Export(t.Context(), &export, archive.Selection{Partners: []string{"acme"}, From: from, To: r.Now().Add(time.Hour)}))
	sh := func(dir, script string) string {
		t.Helper()
		cmd := exec.Command("sh", "-ec", script)
		cmd.Dir, cmd.Stdin = dir, &export
		out, err := cmd.CombinedOutput()
		if err != nil {
			t.Fatalf("%s: %v\n%s", script, err, out)
		}
		return string(out)
	}
	if got := sh(unpacked, `tar xmf -; sha256sum --quiet -c SHA256SUMS; cat acme/*/*/*/*_RE-[23].edi`); got != archived.text+fresh.text {
		t.Errorf("exported: %s", got)
	}
	sh(dir, `for f in acme/*/*/*.sha256; do (cd "${f%/*}"; sha256sum -c "${f##*/}"); done; grep -q '"number":"RE-2".*"supplier":{' acme/*/*/*.jsonl`)
}
