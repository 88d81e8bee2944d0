package testkit

import (
	"fmt"
	"math/rand/v2"
	"net"
	"sync"
)

var reserved struct {
	sync.Mutex
	sockets []net.PacketConn // referenced, so that the garbage collector does not close them
}

// ReserveAddress returns a loopback TCP address for a program that must be given its port in advance.
//
// The port is below the ephemeral range, so the kernel does not assign it to another socket. A UDP socket with the same
// number stays bound until this process exits, which keeps other callers, in any process, from choosing it.
func ReserveAddress() (string, error) {
	var err error
	for range 100 {
		address := fmt.Sprintf("127.0.0.1:%d", 10_000+rand.IntN(22_000))
		var marker net.PacketConn
		if marker, err = net.ListenPacket("udp", address); err != nil {
			continue
		}
		reserved.Lock()
		reserved.sockets = append(reserved.sockets, marker)
		reserved.Unlock()
		var probe net.Listener
		if probe, err = net.Listen("tcp", address); err == nil {
			return address, probe.Close()
		}
	}
	return "", fmt.Errorf("no free port on the loopback interface: %w", err)
}
