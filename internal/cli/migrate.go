package cli

import (
	"errors"
	"strconv"

	"github.com/edigw/edigw/internal/platform/display"
	"github.com/edigw/edigw/internal/server"
	"github.com/edigw/edigw/migrations"
)

type migrateCommand struct {
	Schema   migrateSchema   `cmd:"" default:"withargs" help:"Apply pending schema migrations (the default subcommand)."`
	Postgres migratePostgres `cmd:"" help:"Upgrade the embedded PostgreSQL to a newer major version."`
}

type migrateSchema struct {
	Status           bool   `help:"List the migrations without applying them. Exit with status 3 if any are pending."`
	CheckRollback    bool   `help:"List the features in use that prevent a rollback to the previous release, without migrating. Exit with status 3 if there are any."`
	SubscribersReady bool   `help:"Also change tables that are published for logical replication. Without this flag, the command stops and prints the statements that the subscribers need."`
	Output           string `short:"o" enum:"table,json" default:"table" help:"Output format: table or json."`
	server.DatabaseConfig
}

// Run applies migrations and lists them. With --status, a pending migration is a finding.
func (c *migrateSchema) Run(a *app) (err error) {
	log := a.logger("text", "info")
	db, err := a.openDatabase(c.DatabaseConfig)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, db.Close(a.ctx)) }()
	if c.CheckRollback {
		return c.checkRollback(a, db)
	}
	if !c.Status {
		db.SubscribersReady = c.SubscribersReady
		if err := db.Migrate(a.ctx, log); err != nil {
			return err
		}
	}
	list, err := migrations.Status(a.ctx, db.Pool)
	if err != nil {
		return err
	}
	type migration struct {
		Version int64  `json:"version"`
		File    string `json:"file"`
		Applied string `json:"applied_at,omitempty"`
	}
	listed := []migration{}
	rows, missing := [][]string{}, 0
	for _, m := range list {
		at := ""
		if m.Applied {
			at = display.Time(m.AppliedAt)
		} else {
			missing++
		}
		listed = append(listed, migration{m.Version, m.File, at})
		rows = append(rows, []string{strconv.FormatInt(m.Version, 10), m.File, orDash(at)})
	}
	if c.Output == "json" {
		err = a.json(struct {
			Migrations []migration `json:"migrations"`
		}{listed})
	} else {
		err = a.table([]string{"VERSION", "FILE", "APPLIED"}, rows)
	}
	if err == nil && missing > 0 {
		return findings()
	}
	return err
}
