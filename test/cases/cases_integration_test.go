//go:build integration

package cases_test

import (
	"fmt"
	"testing"
)

func TestCases(t *testing.T) {
	t.Parallel()
	for _, s := range table() {
		for i, y := range s.tries {
			name := fmt.Sprintf("%02d %s", s.number, s.words)
			if y.name != "" {
				name += ", " + y.name
			} else if i > 0 {
				t.Fatalf("case %d: a second try without a name", s.number)
			}
			t.Run(name, func(t *testing.T) {
				t.Parallel()
				r := newRigFrom(t, y.from, y.settings)
				for _, p := range y.steps {
					r.step(p)
				}
				if y.run != nil {
					y.run(t, r)
				}
			})
		}
	}
}
