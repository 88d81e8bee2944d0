//go:build !linux && !darwin

package server

import "net"

// mayBeClosed cannot be told on this system: the first statement finds out.
func mayBeClosed(net.Conn) bool { return false }
