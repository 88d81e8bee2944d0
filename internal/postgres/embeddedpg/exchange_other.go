//go:build unix && !linux

package embeddedpg

import "errors"

// exchange is unsupported here; callers fall back to two renames.
func exchange(string, string) error { return errors.ErrUnsupported }
