package cli

import (
	"errors"
	"log/slog"
	"os"
	"time"

	"github.com/edigw/edigw/internal/platform/usage"
	"github.com/edigw/edigw/internal/server"
	"github.com/edigw/edigw/internal/store/accounts"
)

// serveCommand runs the gateway until it is interrupted.
type serveCommand struct {
	server.Config
	logFlags
	DrainDelay  time.Duration `setting:"" default:"0s" help:"How long to keep accepting deliveries after shutdown begins. During this time /readyz fails, so that load balancers stop sending requests."`
	StopTimeout time.Duration `setting:"" default:"30s" help:"How long to wait for deliveries in progress at shutdown."`
}

// Run serves until the context is cancelled or the server fails. SIGHUP reloads certificates, partners and keys.
func (c *serveCommand) Run(a *app) (err error) {
	log := a.logger(c.LogFormat, c.LogLevel)
	if c.LogFormat == "json" || a.toJournal() {
		a.exitLog = log
	}
	if err := a.known.unreadable; err != nil {
		return err
	}
	if c.DrainDelay < 0 {
		return usage.Errorf("--drain-delay %s is negative; use a duration such as 10s, or 0s for no delay", c.DrainDelay)
	}
	if c.Sockets, err = server.ActivatedSockets(); err != nil {
		return err
	}
	s, err := a.startServer(c.Config, log)
	if err != nil {
		return err
	}
	var hangup <-chan os.Signal
	if a.hangup != nil {
		hangup = a.hangup()
	}
	a.offerSetup(s, log)
	log.Info("ready", "ingress", s.Access.Ingress, "operations", s.Access.URL, "version", a.programVersion())
	stopping := s.NotifySystemd(a.ctx)
	for running := true; running; {
		select {
		case <-a.ctx.Done():
			log.Info("stopping", "within", c.StopTimeout)
			running = false
		case err = <-s.Failed():
			running = false
		case <-hangup:
			log.Info("reloading certificates, partners and keys", "because", "SIGHUP")
			s.Reload(a.ctx)
		}
	}
	stopping()
	if err == nil && c.DrainDelay > 0 {
		log.Info("waiting for the drain delay before closing the listeners", "delay", c.DrainDelay.String())
		err = s.Drain(c.DrainDelay)
	}
	return errors.Join(err, s.Stop(c.StopTimeout))
}

// offerSetup says how to create the first administrator, unless there is one. The setup link is a credential, so it is
// shown only on a terminal, and never logged.
func (a *app) offerSetup(s *server.Server, log *slog.Logger) {
	if !s.NeedsSetup(a.ctx) {
		return
	}
	if terminal(a.stderr) {
		if link := s.SetupLink(a.ctx); link != "" {
			a.progress("To become the first administrator of the console, open this link within %.0f hours:\n  %s", accounts.LinkLife.Hours(), link)
			return
		}
	}
	log.Warn("the console has no administrator yet",
		"do", "run `edigw access users add NAME --role admin` and `edigw access users link NAME` on this machine")
}

// startServer completes c from the global flags and the environment, and starts a gateway.
func (a *app) startServer(c server.Config, log *slog.Logger) (_ *server.Server, err error) {
	if c.Tables, err = a.tables(); err != nil {
		return nil, err
	}
	c.DataDir, c.Version, c.Settings, c.LookupEnv, c.Log = a.grammar.DataDir, a.programVersion(), a.effectiveSettings, a.env, log
	c.DatabaseURLFile, _ = a.env("EDIGW_DATABASE_URL_FILE")
	c.OpenTracing = a.openTracing
	if err := c.CheckDataDir(); err != nil {
		return nil, err
	}
	for _, problem := range a.exposedSecrets() {
		log.Warn("a secret is readable by other users", "what", problem.String())
	}
	return server.Start(a.ctx, c)
}
