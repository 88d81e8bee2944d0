package doctor

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/edigw/edigw/internal/transport/source"
	"github.com/edigw/edigw/partners"
)

func TestSourceRetentionIsComparedWithDeduplicationWindows(t *testing.T) {
	t.Parallel()
	const day = 24 * 60 * 60
	all := []*partners.Partner{{ID: "hub", SpeaksFor: []string{"client"}}, {ID: "client"}, {ID: "unrelated"}}
	all[0].Retention.DedupWindow = 30 * day * time.Second
	all[1].Retention.DedupWindow = 10 * day * time.Second
	for name, c := range map[string]struct {
		retention *int64
		exposed   []string // partners whose window is too short
	}{
		"unknown":                      {nil, nil},
		"equal to the shortest window": {new(int64(10 * day)), nil},
		"beyond a represented partner": {new(int64(10*day + 1)), []string{"client"}},
		"unlimited":                    {new(int64(source.Forever)), []string{"hub", "client"}},
	} {
		t.Run(name, func(t *testing.T) {
			d := &doctor{}
			d.source(&source.Source{Spec: source.Spec{Name: "in", Partner: "hub"}, State: source.StateActive, Retention: c.retention}, all)
			if len(d.Checks) != max(1, len(c.exposed)) || d.Checks[0].OK != (len(c.exposed) == 0) {
				t.Fatalf("got %+v, want findings for %v", d.Checks, c.exposed)
			}
			for i, partner := range c.exposed {
				if !slices.Contains(strings.Fields(d.Checks[i].Text), partner) {
					t.Errorf("%+v does not name %s", d.Checks[i], partner)
				}
			}
		})
	}
}
