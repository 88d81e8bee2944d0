//go:build integration && long

package apiserver

import "testing"

func TestAFurtherChangeAmong500DocumentsIsNamedFirst(t *testing.T) { walkFurtherChanges(t, 500) }
