//go:build integration

package compat_test

import (
	"testing"

	"github.com/edigw/edigw/internal/testkit"
)

// Release 67662624 gave possible-duplicate to an invoice for another meter, and the finding is stored.
func TestAFindingOfAnEarlierReleaseDoesNotBlockAnotherMeter(t *testing.T) {
	t.Parallel()
	const flagged = `select string_agg(number, ' ' order by number) from document where detail -> 'findings' @> '[{"code": "possible-duplicate"}]'`
	const released = `select coalesce(string_agg(number, ' ' order by number), '') from payment where not due and status = 'released'`
	s := newSite(t, testkit.FifthRelease)
	s.previous.send(partner, "", trade(1, 1, "INVOIC", "A1", "01", "RFF+MG:1'"))
	s.previous.send(partner, "", trade(2, 1, "INVOIC", "B2", "01", "RFF+MG:2'"))
	s.await(released, "A1 B2")

	current := s.upgrade()
	if _, err := s.pool.Exec(t.Context(), `update payment set due = true`); err != nil {
		t.Fatal(err)
	}
	current.send(partner, "", trade(3, 1, "INVOIC", "C3", "01", "RFF+MG:3'"))
	current.send(partner, "", trade(4, 1, "INVOIC", "D4", "01", "RFF+MG:2'"))
	s.await(`select count(*) from payment where not due and status <> 'pending'`, 4)
	if got := value[string](s, released); got != "A1 B2 C3" {
		t.Errorf("released: %s", got)
	}
	if got := value[string](s, flagged); got != "B2 D4" {
		t.Errorf("flagged: %s", got)
	}
}
