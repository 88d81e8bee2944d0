package erp

import (
	"testing"
	"time"

	"github.com/edigw/edigw/internal/payables/erp/adapter"
	"github.com/edigw/edigw/internal/store/documents"
)

func TestAYearDoesNotEndTheWatchOnWhichARowDepends(t *testing.T) {
	delivered := time.Date(2027, 1, 5, 0, 0, 0, 0, time.UTC)
	booked := adapter.Result{Entry: adapter.Entry{Status: documents.Posted}}
	for name, c := range map[string]struct {
		result  adapter.Result
		problem Problem
		watched bool
	}{
		"file that nobody has collected": {adapter.Result{Pickup: adapter.Uncollected}, "", true},
		"entry that must be removed":     {booked, RemoveEntry, true},
		"booked entry":                   {booked, "", false},
	} {
		h := &Handover{State: Delivered, Problem: c.problem, pollAt: &delivered}
		h.Attempted = delivered
		c.result.Presence = adapter.Found
		h.learn(c.result, "folder erp", delivered.AddDate(2, 0, 0))
		if watched := h.pollAt != nil; watched != c.watched {
			t.Errorf("%s: watched is %t", name, watched)
		}
	}
}
