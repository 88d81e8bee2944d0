package cli

import (
	"slices"
	"strconv"
	"testing"

	"github.com/edigw/edigw/internal/restore/detection"
)

func TestABulkActionIsOneRowOfTheRecoveryReport(t *testing.T) {
	const action = "message.re-evaluated"
	var list []detection.Decision
	for i := range 200 {
		list = append(list, detection.Decision{Action: action, Partner: "acme", Subject: "R" + strconv.Itoa(i)})
	}
	others := []detection.Decision{
		{Action: "partner.changed", Partner: "acme"},
		{Action: action, Partner: "acme", Outcome: "applied"},
		{Action: action, Partner: "beta", Subject: "B1"},
		{Action: action, Partner: "beta", Subject: "B2"},
	}
	want := append([]detection.Decision{{Action: action, Partner: "acme", Subject: "R0 and 199 more (see -o json)"}}, others...)
	if got := collapseDecisions(slices.Insert(list, 100, others...)); !slices.Equal(got, want) {
		t.Errorf("rows: %v, want %v", got, want)
	}
}
