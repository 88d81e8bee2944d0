//go:build integration && long

package main

import (
	"testing"

	"github.com/edigw/edigw/internal/testkit"
)

// The samples are read in place; none of them may cause an internal error.
func TestSamplesAreRead(t *testing.T) {
	r := newRun(t)
	r.samples = testkit.SamplePath(t, "edi")
	names, _, us, err := r.copySamples(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	read := 0
	for i := range us {
		if us[i].Read {
			read++
		} else if us[i].Reason == "" {
			t.Errorf("%s is refused without a reason", names[i])
		}
	}
	if len(names) < 40 || read < 10 {
		t.Errorf("%d samples, %d read", len(names), read)
	}
}
