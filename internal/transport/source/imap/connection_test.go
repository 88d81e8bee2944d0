package imap

import (
	"errors"
	"io"
	"net"
	"os"
	"testing"
	"testing/synctest"
	"time"
)

func TestResponseMayOutlastTheLibrarysDeadlineButNotStall(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		client, server := net.Pipe()
		defer server.Close()
		const size = 18 // nine minutes
		go func() {
			for range size {
				time.Sleep(30 * time.Second)
				server.Write([]byte{0})
			}
		}()
		conn := &progressConn{Conn: client}
		if err := conn.SetReadDeadline(time.Now().Add(5 * time.Minute)); err != nil {
			t.Fatal(err)
		}
		if n, err := io.Copy(io.Discard, conn); n != size || !errors.Is(err, os.ErrDeadlineExceeded) {
			t.Errorf("read %d of %d bytes, then: %v", n, size, err)
		}
	})
}
