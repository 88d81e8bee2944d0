//go:build integration

package gateway_test

import (
	"testing"

	"github.com/edigw/edigw/internal/testkit/pgtest"
)

// newBulkRig is newRig for thousands of documents. Its sessions plan queries as those of a running gateway do: a plan
// that was cached for an empty table would otherwise scan the table for every document.
func newBulkRig(t testing.TB) *rig {
	t.Helper()
	return newRigOn(t, pgtest.Pool(t, pgtest.WithParameters(pgtest.URL(t), "enable_seqscan=off&jit=off")))
}
