//go:build linux

package browser_test

import "testing"

func messagesTour(t *testing.T) {}
