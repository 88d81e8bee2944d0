//go:build linux || darwin

package server

import (
	"crypto/tls"
	"net"
	"syscall"
)

// mayBeClosed reports whether there is something to read on a connection that is idle:
// a server says nothing unasked but that it ends. It reads nothing away and does not wait.
func mayBeClosed(conn net.Conn) bool {
	if secured, ok := conn.(*tls.Conn); ok {
		conn = secured.NetConn()
	}
	socket, ok := conn.(syscall.Conn)
	if !ok {
		return false
	}
	raw, err := socket.SyscallConn()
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
