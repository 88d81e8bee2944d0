package cli

import (
	"encoding/json"
	"slices"
	"testing"
	"time"

	"github.com/edigw/edigw/internal/projection/baselines"
)

func TestPartnerHabitsShowsMeasurementsAndAdvice(t *testing.T) {
	t.Parallel()
	at := time.Date(2020, 1, 2, 3, 4, 5, 0, time.UTC)
	report, err := json.Marshal(baselines.Report{
		Transport: baselines.RepeatsReport{Count: 7, Longest: 90, At: &at},
		Reused:    baselines.ReuseReport{Soon: 4, Later: 5, Shortest: 200 * 3600},
		Series: []baselines.SeriesSeen{
			{Series: "INV", Counts: true, Last: "0042", Numbers: 40, Settle: 3600},
			{Series: "RND", Numbers: 9},
		},
		Silence:  baselines.Silence{SilentSince: new(at.AddDate(0, 1, 0))},
		Warnings: []baselines.Warning{{Setting: "on_drift", Text: "w1"}},
		Advice:   []baselines.Advice{{Setting: "retention.keys", Now: "30d", Suggest: "90d", Because: "b1"}},
	})
	if err != nil {
		t.Fatal(err)
	}
	api := newStubbedAPI(t, map[string]string{"GET /partners/acme/habits": string(report)})
	out := api.run(exitOK, "partners", "baseline", "acme").out
	for _, values := range [][]string{
		{"7", "1m30s", "2020-01-02 03:04:05Z"}, {"4", "5", "200h0m0s"}, {"2020-02-02 03:04:05Z"},
		{"INV yes 0042 40 1h0m0s"}, {"RND no 9 0s"}, {"on_drift", "w1"}, {"retention.keys", "90d", "30d", "b1"},
	} {
		requireLineWith(t, out, values...)
	}
}

func TestGapCommandsFilterListAndDismiss(t *testing.T) {
	t.Parallel()
	api := newStubbedAPI(t, map[string]string{
		"GET /gaps": `{"items": [
			{"partner": "acme", "before": "10", "references": ["11", "12"], "missing": ["12"], "after": "13"},
			{"partner": "acme", "before": "20", "references": ["21", "22"], "after": "23",
				"closed_at": "2020-01-02T00:00:00Z", "cause": "arrived"}]}`,
		"POST /gaps/acme/g1/dismiss": `{}`,
	})
	out := api.run(exitOK, "messages", "gaps", "list", "--state", "any", "--limit", "5").out
	requireLineWith(t, out, "acme 10 12 13")
	requireLineWith(t, out, "acme 20 21 22 23 arrived")
	api.run(exitOK, "messages", "gaps", "list", "--partner", "acme", "--limit", "5")
	api.run(exitOK, "messages", "gaps", "dismiss", "acme", "g1", "--reason", "cancelled")
	want := []string{
		"GET /gaps?limit=5",
		"GET /gaps?limit=5&partner=acme&state=open",
		`POST /gaps/acme/g1/dismiss {"reason":"cancelled"}`,
	}
	if got := api.takeRequests(); !slices.Equal(got, want) {
		t.Errorf("requests %q", got)
	}
}
