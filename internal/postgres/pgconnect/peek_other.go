//go:build !linux && !darwin

package pgconnect

import "net"

// mayBeClosed cannot detect a closed connection on this platform, so the next statement does.
func mayBeClosed(net.Conn) bool { return false }
