//go:build linux

package browser_test

import "testing"

func driftTour(t *testing.T) {}
