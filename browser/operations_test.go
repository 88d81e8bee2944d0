//go:build linux

package browser_test

import "testing"

func operationsTour(t *testing.T) {}
