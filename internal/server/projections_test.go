package server

import (
	"os"
	"strings"
	"testing"
	"time"
)

func TestEveryProjectionRunsAndIsDocumented(t *testing.T) {
	t.Parallel()
	s, err := Start(t.Context(), testConfig(t))
	if err != nil {
		t.Fatal(err)
	}
	defer func() {
		if err := s.Stop(time.Minute); err != nil {
			t.Error(err)
		}
	}()
	var reference string
	for _, path := range []string{"../../docs/reference/metrics.md", "../../docs/erp/reference/metrics.md"} {
		page, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		reference += string(page)
	}
	list := s.listProjections()
	for _, p := range list {
		if err := s.projections.CatchUp(t.Context(), p.Name); err != nil {
			t.Errorf("%s: %v", p.Name, err)
		}
		if !strings.Contains(reference, "\n| `"+p.Name+"` |") {
			t.Errorf("the metrics reference lacks the projection %s", p.Name)
		}
	}
	families, err := s.registry.Gather()
	if err != nil {
		t.Fatal(err)
	}
	series := 0
	for _, f := range families {
		if f.GetName() == "edigw_projection_lag_seconds" {
			series = len(f.GetMetric())
		}
	}
	if series != len(list) {
		t.Errorf("%d of %d projections export their lag", series, len(list))
	}
}
