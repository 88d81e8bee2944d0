//go:build linux

package browser_test

import "testing"

func partnersTour(t *testing.T) {}
