package server

import (
	"context"
	"errors"
	"net/http"
	"time"

	"github.com/edigw/edigw/internal/api/backend"
)

// Drain makes /readyz fail and keeps serving for delay, so that load balancers stop sending requests before
// [Server.Stop] closes the listeners. It returns early with the error if the server fails meanwhile.
func (s *Server) Drain(delay time.Duration) error {
	s.draining.Store(true)
	select {
	case <-time.After(delay):
		return nil
	case err := <-s.failed:
		return err
	}
}

// shutdownCheck is the readiness check that fails once Drain has been called.
func (s *Server) shutdownCheck() backend.Check {
	return backend.Check{Name: "shutdown", Run: func(context.Context) error {
		if s.draining.Load() {
			return errors.New("this process is shutting down; send requests to another gateway")
		}
		return nil
	}}
}

// closeWhenDraining ends each connection after its next response during a drain. A TCP load balancer does not move
// established connections, so their clients must reconnect. Server.SetKeepAlivesEnabled would also close idle
// connections, and could cut off a request that is already on its way.
func (s *Server) closeWhenDraining(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if s.draining.Load() {
			w.Header().Set("Connection", "close")
		}
		next.ServeHTTP(w, r)
	})
}
