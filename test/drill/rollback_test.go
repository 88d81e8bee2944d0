//go:build integration && long && linux

package drill_test

import (
	"encoding/json"
	"fmt"

	"github.com/edigw/edigw/internal/testkit"
	testsite "github.com/edigw/edigw/internal/testkit/site"
)

// rollBack follows the manual. The drill uses no feature that the previous release lacks, so it needs no steps.
func (r *run) rollBack() {
	r.settle()
	if steps := r.rollbackSteps(); steps != "" {
		r.t.Fatalf("day %d: the rollback needs steps that the drill does not take: %s", r.today, steps)
	}
	for _, g := range r.gateways {
		r.stop(g)
		g.program = testkit.PreviousBinary(r.t)
	}
	r.start(r.gateways...)
	r.counts["rollbacks"]++
}

// rollbackSteps returns the features that prevent a rollback with their remedies, or "".
func (r *run) rollbackSteps() string {
	edigw := testsite.Program{Binary: r.program, DataDir: r.gateways[0].dir, Env: r.env}
	out, err := edigw.Command("database", "migrate", "--check-rollback", "--output", "json").Output()
	var result struct{ Features []object }
	if json.Unmarshal(out, &result) != nil || (err == nil) != (len(result.Features) == 0) {
		r.t.Fatalf("day %d: the check before a rollback failed: %v\n%s", r.today, err, out)
	}
	if err == nil {
		return ""
	}
	return fmt.Sprint(result.Features)
}

// upgradeAgain ends a rollback when the previous release has done the evening's work.
func (r *run) upgradeAgain() {
	r.settle()
	r.readReleases()
	for _, g := range r.gateways {
		r.upgrade(g)
	}
}
