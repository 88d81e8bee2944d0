//go:build !linux && !darwin

package cli

import "net"

// mayHaveHungUp cannot be told on this system: the first statement finds out.
func mayHaveHungUp(net.Conn) bool { return false }
