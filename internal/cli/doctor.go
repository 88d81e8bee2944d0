package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/embeddedpg"
	"github.com/edigw/edigw/internal/client"
	"github.com/edigw/edigw/internal/partitions"
	"github.com/edigw/edigw/internal/server"
	"github.com/edigw/edigw/journal"
	"github.com/edigw/edigw/migrations"
	"github.com/edigw/edigw/outbox"
	"github.com/edigw/edigw/targets"
)

type doctorCommand struct {
	Output string `short:"o" enum:"table,json" default:"table" help:"Output format: table or json."`
	server.ListenConfig
	server.DatabaseConfig
	server.MasterKeyConfig
}

// checkResult is the result of one check.
type checkResult struct {
	What string `json:"what"`
	Well bool   `json:"well"`
	Text string `json:"text"`
	Do   string `json:"do,omitempty"`
}

// checkTitles gives the current names of the checks whose released identifiers remain in the JSON output.
var checkTitles = map[string]string{"hand-over": "file export", "outgoing": "outbound delivery"}

// doctor collects check results.
type doctor struct {
	*app
	list []checkResult
}

func (d *doctor) pass(what, format string, args ...any) {
	d.list = append(d.list, checkResult{What: what, Well: true, Text: fmt.Sprintf(format, args...)})
}

func (d *doctor) fail(what, do, format string, args ...any) {
	d.list = append(d.list, checkResult{What: what, Text: fmt.Sprintf(format, args...), Do: do})
}

// Run performs all checks without changing anything. A failed check is a finding.
func (c *doctorCommand) Run(a *app) error {
	d := &doctor{app: a}
	d.pass("program", "%s", a.programVersion())
	d.dataDir()
	d.listeners(c.ListenConfig)
	d.tls(c.ListenConfig)
	d.unencrypted(c.ListenConfig)
	d.secrets()
	d.database(c.DatabaseConfig, c.MasterKeyConfig)
	ill := 0
	for _, s := range d.list {
		if !s.Well {
			ill++
		}
	}
	if err := c.print(a, d.list); err != nil {
		return err
	}
	if ill > 0 {
		return findings()
	}
	return nil
}

func (c *doctorCommand) print(a *app, list []checkResult) error {
	if c.Output == "json" {
		return a.json(struct {
			Checks []checkResult `json:"checks"`
		}{list})
	}
	for _, s := range list {
		mark := "ok  "
		if !s.Well {
			mark = "FAIL"
		}
		line := fmt.Sprintf("%s  %-18s %s", mark, cmp.Or(checkTitles[s.What], s.What), s.Text)
		if s.Do != "" {
			line += "\n" + strings.Repeat(" ", 25) + "→ " + s.Do
		}
		if _, err := fmt.Fprintln(a.stdout, line); err != nil {
			return err
		}
	}
	return nil
}

// minFreeSpace is the free disk space below which the check fails, in bytes.
const minFreeSpace = 2 << 30

func (d *doctor) dataDir() {
	dir := d.grammar.DataDir
	st, err := os.Stat(dir)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		d.pass("data folder", "%s does not exist yet; `edigw serve` creates it", dir)
	case err != nil:
		d.fail("data folder", "give the gateway's user read and execute permission", "%v", err)
		return
	case !st.IsDir():
		d.fail("data folder", "choose another directory with --data-dir", "%s is not a directory", dir)
		return
	default:
		d.pass("data folder", "%s", dir)
		if st, err := os.Stat(client.LocalAccessFile(dir)); err == nil && st.Mode().Perm()&0o077 != 0 {
			d.fail("data folder", "chmod 600 "+client.LocalAccessFile(dir),
				"%s contains an administrator token and is readable by other users", client.LocalAccessFile(dir))
		}
	}
	for dir != filepath.Dir(dir) { // find the nearest existing directory
		if _, err := os.Stat(dir); err == nil {
			break
		}
		dir = filepath.Dir(dir)
	}
	switch free, err := server.FreeSpace(dir); {
	case err != nil:
		d.fail("disk", "check the volume", "free space of %s: %v", dir, err)
	case free < minFreeSpace:
		d.fail("disk", "free some space, or move --data-dir to a larger volume",
			"%s has %s free, less than the minimum of %s", dir, sizeText(free), sizeText(minFreeSpace))
	default:
		d.pass("disk", "%s has %s free", dir, sizeText(free))
	}
}

func (d *doctor) database(f server.DatabaseConfig, m server.MasterKeyConfig) {
	if f.DatabaseURL == "" {
		bin, err := embeddedpg.Bin()
		if err != nil {
			d.fail("PostgreSQL", "", "%v", err)
			return
		}
		d.pass("PostgreSQL", "binaries in %s", bin)
		if _, err := os.Stat(filepath.Join(server.EmbeddedDir(d.grammar.DataDir), "data", "PG_VERSION")); errors.Is(err,
			fs.ErrNotExist) {
			d.pass("database", "no database in %s yet; `edigw serve` creates it", server.EmbeddedDir(d.grammar.DataDir))
			return
		}
	}
	db, err := server.OpenDatabase(d.ctx, d.grammar.DataDir, f, d.logger("text", "warn"))
	if err != nil {
		d.fail("database", "", "%v", err)
		return
	}
	d.databaseState(db, keyFlags{m, f})
	if err := db.Close(d.ctx); err != nil {
		d.fail("database", "check the PostgreSQL log", "stop: %v", err)
	}
}

// databaseState runs the checks that need a database connection.
func (d *doctor) databaseState(db *server.Database, m keyFlags) {
	ctx, cancel := context.WithTimeout(d.ctx, 30*time.Second)
	defer cancel()
	settings := map[string]string{}
	for _, name := range []string{"server_version", "fsync", "full_page_writes", "synchronous_commit", "max_connections"} {
		var v string
		if err := db.Pool.QueryRow(ctx, `select current_setting($1)`, name).Scan(&v); err != nil {
			d.fail("database", "try again", "read the setting %s: %v", name, err)
			return
		}
		settings[name] = v
	}
	through := ""
	if db.Pooled {
		through = " through a connection pooler"
	}
	d.pass("database", "connected to PostgreSQL %s%s", settings["server_version"], through)
	if db.Encoding != "UTF8" {
		d.pass("encoding", "warning: text is stored as %s; edigw reads it correctly, but other SQL clients may not; "+
			"see docs/operations/postgresql.md#encoding", db.Encoding)
	}
	unmet := db.CheckPrerequisites(ctx)
	if unmet != nil {
		d.fail("prerequisites", "", "%v", unmet)
	}
	summary := fmt.Sprintf("fsync %s, full_page_writes %s, synchronous_commit %s (set by edigw)", settings["fsync"],
		settings["full_page_writes"], settings["synchronous_commit"])
	switch err := server.CheckDurability(ctx, db.Pool); {
	case err != nil:
		d.fail("durability", "enable fsync and full_page_writes in postgresql.conf, then run: select pg_reload_conf()", "%s", summary)
	case settings["fsync"] == "off" || settings["full_page_writes"] == "off":
		d.pass("durability", "%s; accepted because %s is on", summary, server.AssumeDurable)
	default:
		d.pass("durability", "%s", summary)
	}
	d.clock(ctx, db.Pool)
	have, want, err := migrations.Version(ctx, db.Pool)
	switch {
	case err != nil && unmet != nil:
		d.fail("schema", "fix the prerequisites first", "%v", err)
		return
	case err != nil:
		d.fail("schema", "try again", "%v", err)
		return
	case have < want:
		d.fail("schema", "run `edigw database migrate`, or start `edigw serve`, which migrates automatically",
			"version %d, but this program needs %d", have, want)
		return
	case have > want:
		d.pass("schema", "version %d, from a newer release; this program expects version %d", have, want)
	default:
		d.pass("schema", "version %d", have)
	}
	if d.outgoing(ctx, db.Pool) { // while delivery is paused, waiting work is expected
		d.handOver(ctx, db.Pool)
		d.subscriptions(ctx, db.Pool)
	}
	d.sources(ctx, db.Pool)
	d.partnersCertificates(ctx, db.Pool)
	d.privateKeys(ctx, db.Pool, m)
	d.as2(ctx, db.Pool)
	d.as4(ctx, db.Pool)
	missing, err := journal.MissingPartitions(ctx, db.Pool, partitions.Tables...)
	switch {
	case err != nil:
		d.fail("partitions", "try again", "%v", err)
	case len(missing) > 0:
		d.fail("partitions", "run `edigw database migrate`; a running gateway also creates missing partitions once a day",
			"%d partitions needed for the next %d months are missing, including %s", len(missing), journal.Ahead, missing[0])
	default:
		d.pass("partitions", "exist for the next %d months", journal.Ahead)
	}
}

// handOver checks for documents waiting for folder export, which happens if no process has --hand-over-dir.
func (d *doctor) handOver(ctx context.Context, pool *pgxpool.Pool) {
	since, err := outbox.Effects{Pool: pool}.NotBegun(ctx, targets.FolderName)
	switch {
	case err != nil:
		d.fail("hand-over", "try again", "%v", err)
	case since > maxExportDelay:
		d.fail("hand-over", "start a gateway with --hand-over-dir",
			"documents have been waiting for %s, and no process is exporting them", since.Round(time.Second))
	default:
		d.pass("hand-over", "no documents are waiting")
	}
}

// subscriptions checks for undelivered events.
func (d *doctor) subscriptions(ctx context.Context, pool *pgxpool.Pool) {
	h, err := outbox.Subscriptions{Pool: pool}.Health(ctx)
	switch {
	case err != nil:
		d.fail("subscriptions", "try again", "%v", err)
	case h.Shut > 0:
		d.fail("subscriptions", "run `edigw subscriptions list` to see the reason",
			"subscriptions with an unusable destination: %d", h.Shut)
	case h.SetAside > 0:
		d.fail("subscriptions", "list the events with `edigw subscriptions parked NAME`, then resend or dismiss them",
			"parked events, which their destination rejected: %d", h.SetAside)
	case h.Failing > 0:
		d.fail("subscriptions", "run `edigw subscriptions show NAME` to see the error",
			"delivery is failing for %d of %d pairs of subscription and partner; the oldest event has been waiting for %s", h.Failing, h.Streams, h.Oldest.Round(time.Second))
	case h.Oldest > maxEventDelay:
		do := "start a gateway with --event-workers set to 1 or more"
		holder, err := outbox.Subscriptions{Pool: pool}.Holder(ctx)
		switch {
		case err != nil:
			do += "; a long transaction can also delay events, but the check for one failed: " + err.Error()
		case holder != "":
			do += ". A long transaction can also delay events; the oldest open transaction is " + holder
		}
		d.fail("subscriptions", do, "events have been waiting for %s", h.Oldest.Round(time.Second))
	default:
		d.pass("subscriptions", "no events are waiting")
	}
}

// maxEventDelay is the longest normal delay of an event.
const maxEventDelay = 5 * time.Minute

// maxExportDelay is the longest normal delay of a folder export.
const maxExportDelay = time.Minute

// maxClockSkew is the clock skew above which log timestamps become misleading.
const maxClockSkew = 30 * time.Second

func (d *doctor) clock(ctx context.Context, pool *pgxpool.Pool) {
	var at time.Time
	if err := pool.QueryRow(ctx, `select clock_timestamp()`).Scan(&at); err != nil {
		d.fail("clock", "try again", "%v", err)
		return
	}
	if off := time.Since(at).Abs(); off > maxClockSkew {
		d.fail("clock", "synchronise both clocks with NTP; stored times always come from the database",
			"the clocks of this machine and the database differ by %s", off.Round(time.Second))
		return
	}
	d.pass("clock", "matches the database clock")
}

func sizeText(n uint64) string {
	const unit = 1 << 30
	return fmt.Sprintf("%.1f GiB", float64(n)/unit)
}
