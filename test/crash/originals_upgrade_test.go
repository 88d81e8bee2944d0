//go:build integration && linux

package crash_test

import (
	"net/http"
	"path/filepath"
	"slices"
	"testing"

	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/internal/testkit"
	"github.com/edigw/edigw/internal/testkit/release"
	"github.com/edigw/edigw/internal/testkit/wait"
)

// The current build delivers the files of release 67662624, which had no subscriptions to originals. The previous release
// then continues the stream, and hands it back.
func TestReleasesTakeTurnsDeliveringOriginals(t *testing.T) {
	t.Parallel()
	session, site, p := release.Open(t, testkit.FifthRelease), emptySite(t), partner{n: 1}
	database := "EDIGW_DATABASE_URL=" + site.url
	stored := release.Step(session, "receive two interchanges", func() []string {
		dir := t.TempDir()
		old := startProgram(t, session.Binary(), dir, database)
		defer old.kill(t)
		site.applyBy(t, session.Binary(), dir, 1)
		return p.sendOriginals(t, old)
	})
	session.EndWithDatabase(site.url)
	site.pool.Reset() // only new connections use the clock of a loaded database

	root, delivered := t.TempDir(), 0
	export := "EDIGW_EXPORT_DIR=" + root
	finishTurn := func(g *program, want ...string) {
		t.Helper()
		delivered += len(want)
		wait.Until(t, "the originals are delivered", func() bool {
			return site.countOf(t, `select coalesce(sum(sent), 0) from subscription_stream`) >= delivered
		})
		g.terminate(t)
		g.ended(t)
		g.noPanic(t)
		if got := collectFiles(t, filepath.Join(root, "in", p.id())); !slices.Equal(got, want) {
			t.Errorf("%s delivered %q, want %q", g.path, got, want)
		}
	}

	if out, err := cliCommand(t, t.TempDir(), "database", "migrate", "--database-url", site.url).CombinedOutput(); err != nil {
		t.Fatalf("migrate: %v\n%s", err, out)
	}
	site.apply(t, "{kind: Organisation, id: north, payment_checks: off}") // the invoices bill one delivery, and would be withheld
	site.subscribeToOriginals(t, p, outbox.Spec{Folder: &outbox.FolderSpec{Name: "in"}})
	site.countOf(t, `update subscription set failure = 'no destination' returning 1`) // as release 67662624 marks it
	finishTurn(start(t, site.url, export), stored...)
	if site.countOf(t, `select count(*) from subscription where failure <> ''`) != 0 {
		t.Error("the subscription is still failing")
	}

	for _, turn := range []struct{ binary, text string }{
		{testkit.PreviousBinary(t), p.amounts("REF3", "300.00", "RG-4")},
		{testkit.FaultBinary(t), p.amounts("REF4", "400.00", "RG-5")},
	} {
		g := startProgram(t, turn.binary, t.TempDir(), database, export)
		p.mustSend(t, g, turn.text, "").is(t, http.StatusCreated, "first")
		finishTurn(g, turn.text)
	}
}
