//go:build !linux

package folder

// mayBeOpen reports false, because only Linux can tell.
func mayBeOpen(string) (bool, error) { return false, nil }
