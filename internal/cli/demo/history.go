package demo

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"net/http"
	"os"
	"path/filepath"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/internal/outbound/targets"
	"github.com/edigw/edigw/internal/platform/usage"
	"github.com/edigw/edigw/internal/server"
	"github.com/edigw/edigw/internal/transport/client"
)

// HistoryDays is the length of the history that `edigw demo --history` loads.
const HistoryDays = 30

// The names of the secret that signs webhook requests, and of the mailbox's password.
const webhookSecret, mailSecret = "reporting", "mailbox"

// History is a period of trade with a dozen suppliers that has been loaded into a new database. Until it is closed, it
// plays the webhook, the mailbox and the suppliers to which the gateway sends.
type History struct {
	// Config holds the settings with which to start a gateway on the history.
	Config server.Config

	period Period
	replay *replay
}

// Period is the time that a history covers. It ends now.
type Period struct {
	Days int // at least two
	// AsIfEnding plans the trade for the working hours and weekdays before this time. The zero value means now.
	AsIfEnding time.Time
}

// LoadHistory creates the embedded database of c, which must not exist yet, and loads a history of the given
// period. All of it passes through the listeners of a temporary gateway, which start starts. If loading fails, the
// database is deleted.
func LoadHistory(ctx context.Context, c server.Config, period Period, start func(server.Config) (*server.Server, error)) (*History, error) {
	database := server.EmbeddedDir(c.DataDir)
	if _, err := os.Lstat(database); c.DatabaseURL != "" || err == nil {
		return nil, usage.Errorf("--history needs a new database, but %s already has one: omit --data-dir or name a new directory", c.DataDir)
	} else if !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	c.MasterKey = "" // the gateway generates one, where commands such as `edigw doctor` find it
	c.SecretsDir, c.EventWorkers, c.Log = filepath.Join(c.DataDir, "secrets"), 1, cmp.Or(c.Log, slog.Default())
	if err := os.MkdirAll(c.SecretsDir, 0o700); err != nil {
		return nil, err
	}
	mailbox, err := startMailbox()
	if err != nil {
		return nil, err
	}
	peers, err := startPeers()
	if err != nil {
		return nil, errors.Join(err, mailbox.server.Close())
	}
	h := &History{Config: c, period: period, replay: &replay{ctx: ctx, peers: peers, mailbox: mailbox, suppliers: newSuppliers()}}
	if err := h.load(ctx, start); err != nil {
		return nil, errors.Join(fmt.Errorf("load the history: %w", err), h.Close(), os.RemoveAll(database))
	}
	return h, nil
}

func (h *History) load(ctx context.Context, start func(server.Config) (*server.Server, error)) (err error) {
	r, end := h.replay, time.Now().UTC()
	for name, secret := range map[string]string{webhookSecret: targets.NewWebhookSecret(), mailSecret: r.mailbox.password} {
		if err := os.WriteFile(filepath.Join(h.Config.SecretsDir, name), []byte(secret), 0o600); err != nil {
			return err
		}
	}
	begin := end.Add(-time.Duration(h.period.Days) * day)
	r.now = begin.Add(-time.Hour) // the time of the set-up
	if err := h.withDatabase(ctx, func(pool *pgxpool.Pool) error { return installClock(ctx, pool, r.now) }); err != nil {
		return err
	}
	c := h.Config
	c.ListenConfig = server.ListenConfig{Listen: "127.0.0.1:0", OpsListen: "127.0.0.1:0"} // nobody else may use the past
	c.NoStatistics = true
	if r.Server, err = start(c); err != nil {
		return err
	}
	err = h.play(begin, end)
	if err := errors.Join(err, r.Stop(10*time.Second)); err != nil {
		return err
	}
	return h.withDatabase(ctx, func(pool *pgxpool.Pool) error { return removeClock(ctx, pool) })
}

func (h *History) play(begin, end time.Time) error {
	r := h.replay
	if err := r.prepare(h.Config.DataDir); err != nil {
		return err
	}
	shift := end.Sub(cmp.Or(h.period.AsIfEnding, end))
	for _, s := range schedule(r, begin.Add(-shift), end.Add(-shift)) {
		s.at = s.at.Add(shift)
		if err := r.advance(s.at); err != nil {
			return err
		}
		if err := s.do(); err != nil {
			return fmt.Errorf("%s: %w", s.at.Format(time.DateTime), err)
		}
	}
	if err := r.advance(end); err != nil {
		return err
	}
	return errors.Join(r.handOver(), r.UpdateFigures(r.ctx))
}

// withDatabase runs the embedded database for the duration of do.
func (h *History) withDatabase(ctx context.Context, do func(*pgxpool.Pool) error) error {
	db, err := server.OpenExclusiveDatabase(ctx, h.Config.DataDir, server.DatabaseConfig{}, h.Config.Log)
	if err != nil {
		return err
	}
	return errors.Join(do(db.Pool), db.Close(ctx))
}

// Present starts a first purge on the gateway s that now serves the history. It prints what was loaded and, if the options
// ask for it, how to use the gateway.
func (h *History) Present(ctx context.Context, s *server.Server, o Options) error {
	local, err := client.New(client.Endpoint{DataDir: o.DataDir})
	if err != nil {
		return err
	}
	if _, err := local.Call(ctx, http.MethodPost, "/retention/purge", nil, nil, nil); err != nil {
		return err
	}
	r := h.replay
	d := newDemo(ctx, s, o)
	d.tokens = map[string]string{invoicePartner: r.supplier(invoicePartner).token}
	d.line("Loaded %d days of history: %d invoices from %d suppliers, and %d orders.", h.period.Days, r.invoices, len(r.suppliers), r.orders)
	if !o.NextSteps {
		return nil
	}
	return d.printNextSteps()
}

// Close stops playing the webhook, the mailbox and the suppliers.
func (h *History) Close() error {
	return errors.Join(h.replay.peers.server.Close(), h.replay.mailbox.server.Close())
}
