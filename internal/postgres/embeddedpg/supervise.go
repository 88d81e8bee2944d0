package embeddedpg

import (
	"context"
	"fmt"
	"time"
)

// Supervise gives up after restartAttempts consecutive failed starts. The first attempt is immediate, and the pause
// before each further one doubles from restartPause.
const (
	restartAttempts = 5
	restartPause    = 200 * time.Millisecond
)

// Supervise restarts postgres whenever it exits, at the same URL. It returns nil when ctx is done or the server is
// stopped, and an error if five consecutive attempts to restart it fail. Cancel ctx before calling Stop, which would
// otherwise wait for a crash recovery in progress.
//
// Unlike Start, a restart never creates a cluster: an empty database would accept every duplicate as new.
func (s *Server) Supervise(ctx context.Context) error {
	for {
		c := s.child.Load()
		select {
		case <-ctx.Done():
			return nil
		case <-c.exited:
		}
		if s.closed.Load() {
			return nil
		}
		s.log.Error("embedded PostgreSQL exited; restarting it", "status", c.cmd.ProcessState.String())
		if err := s.restart(ctx); err != nil {
			return err
		}
	}
}

// restart starts postgres again, with retries. It returns nil if it is interrupted.
func (s *Server) restart(ctx context.Context) error {
	begun := time.Now()
	for attempt := 1; ; attempt++ {
		err := s.relaunch(ctx)
		switch {
		case ctx.Err() != nil || s.closed.Load():
			return nil
		case err == nil:
			s.log.Info("embedded PostgreSQL restarted", "took", time.Since(begun).Round(time.Millisecond).String())
			return nil
		case attempt == restartAttempts:
			return fmt.Errorf("embedded PostgreSQL in %s exited, and %d attempts to restart it failed: %w\n"+
				"Check the free space and permissions of that directory and start the gateway again. "+
				"If the cluster is damaged, restore a backup with `edigw database restore`", s.dir, attempt, err)
		}
		s.log.Warn("failed to restart embedded PostgreSQL", "attempt", attempt, "error", err)
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(restartPause << (attempt - 1)):
		}
	}
}

// relaunch makes one attempt, unless Stop has released the directory.
func (s *Server) relaunch(ctx context.Context) error {
	s.launching.Lock()
	defer s.launching.Unlock()
	if s.closed.Load() {
		return nil
	}
	return (*s.boot)(ctx)
}
