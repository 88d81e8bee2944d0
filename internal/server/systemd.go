package server

import (
	"context"
	"time"

	"github.com/coreos/go-systemd/v22/daemon"

	"github.com/edigw/edigw/internal/platform/periodic"
	"github.com/edigw/edigw/internal/transport/client"
)

// NotifySystemd reports the server as ready to systemd and starts feeding its watchdog (see sd_notify(3)). Call the
// returned function when the shutdown begins. Neither does anything outside systemd.
func (s *Server) NotifySystemd(ctx context.Context) (stopping func()) {
	s.notify(daemon.SdNotifyReady)
	watchdog := periodic.NewGroup(ctx)
	timeout, err := daemon.SdWatchdogEnabled(false)
	if err != nil {
		s.log.Warn("ignoring invalid systemd watchdog settings", "error", err)
	} else if timeout > 0 {
		watchdog.Go(func(ctx context.Context) { s.feedWatchdog(ctx, timeout/2) })
	}
	return func() {
		watchdog.Stop() // systemd applies a separate timeout to the shutdown
		s.notify(daemon.SdNotifyStopping)
	}
}

// feedWatchdog notifies systemd for as long as /livez responds. It does not check the database, because restarting
// the gateway would not fix that.
func (s *Server) feedWatchdog(ctx context.Context, interval time.Duration) {
	periodic.Run(ctx, interval, func() {
		probe, cancel := context.WithTimeout(ctx, interval)
		defer cancel()
		if _, err := client.Health(probe, s.Access, "/livez"); err == nil {
			s.notify(daemon.SdNotifyWatchdog)
		} else if ctx.Err() == nil {
			s.log.Warn("liveness check failed; not notifying the systemd watchdog", "error", err)
		}
	})
}

func (s *Server) notify(state string) {
	if _, err := daemon.SdNotify(false, state); err != nil {
		s.log.Warn("failed to notify systemd", "state", state, "error", err)
	}
}
