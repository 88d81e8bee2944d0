//go:build linux || darwin

package pgconnect

import (
	"crypto/tls"
	"net"
	"syscall"
)

// mayBeClosed reports whether an idle connection is readable, which means that the server is closing it. It neither
// blocks nor consumes data.
func mayBeClosed(conn net.Conn) bool {
	if secured, ok := conn.(*tls.Conn); ok {
		conn = secured.NetConn()
	}
	if watched, ok := conn.(*socket); ok {
		conn = watched.Conn
	}
	file, ok := conn.(syscall.Conn)
	if !ok {
		return false
	}
	raw, err := file.SyscallConn()
	if err != nil {
		return true
	}
	quiet := false
	err = raw.Control(func(fd uintptr) {
		var one [1]byte
		_, _, err := syscall.Recvfrom(int(fd), one[:], syscall.MSG_PEEK|syscall.MSG_DONTWAIT)
		quiet = err == syscall.EAGAIN
	})
	return err != nil || !quiet
}
