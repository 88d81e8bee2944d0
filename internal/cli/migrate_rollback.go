package cli

import (
	"fmt"
	"slices"

	"github.com/edigw/edigw/internal/platform/rollback"
	"github.com/edigw/edigw/internal/server"
	"github.com/edigw/edigw/partners"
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
	if err := warnOfStoppedPurge(a, &partners.Store{Pool: db.Pool}); err != nil {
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

// warnOfStoppedPurge warns if a partner has ever had retention.at_most. That is no finding, because release 0.6 still
// starts, and removing the limit does not help.
func warnOfStoppedPurge(a *app, store *partners.Store) error {
	all, err := store.Retentions(a.ctx)
	if err != nil {
		return err
	}
	for _, p := range all.Partners {
		if slices.ContainsFunc(p.Ever(), func(r partners.Retention) bool { return r.AtMost > 0 }) {
			a.progress("warning: retention.at_most has been used, so release 0.6 will neither purge nor archive until you upgrade again")
			break
		}
	}
	return nil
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
