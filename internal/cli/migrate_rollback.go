package cli

import (
	"fmt"

	"github.com/edigw/edigw/internal/postgres/rollback"
	"github.com/edigw/edigw/internal/server"
)

// checkRollback lists the features with which the previous release would refuse to start. Each is a finding.
func (c *migrateSchema) checkRollback(a *app, db *server.Database) error {
	if err := db.CheckSchema(a.ctx); err != nil {
		return err
	}
	features, err := rollback.UnknownAt(a.ctx, db.Pool, rollback.PreviousLevel)
	if err != nil {
		return err
	}
	if c.Output == "json" {
		err = a.json(struct {
			Features []rollback.Feature `json:"features"`
		}{append([]rollback.Feature{}, features...)})
	} else {
		err = printRollbackSteps(a, features)
	}
	if err == nil && len(features) > 0 {
		return findings()
	}
	return err
}

func printRollbackSteps(a *app, features []rollback.Feature) error {
	if len(features) == 0 {
		_, err := fmt.Fprintln(a.stdout, "Nothing prevents a rollback to the previous release.")
		return err
	}
	for _, f := range features {
		if _, err := fmt.Fprintf(a.stdout, "The previous release does not know %s: %s.\n", f.Name, f.Remedy); err != nil {
			return err
		}
	}
	return nil
}
