//go:build integration && long

package docs_test

import "testing"

func TestCommands(t *testing.T) {
	t.Parallel()
	runCommands(t, pages(t))
}
