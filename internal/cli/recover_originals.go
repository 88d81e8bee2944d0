package cli

import (
	"net/http"

	"github.com/edigw/edigw/internal/api"
)

type recoveryOriginals struct {
	Decision string `arg:"" enum:"deliver,skip" help:"deliver or skip."`
	Files    int    `placeholder:"N" help:"Number of files that you have checked; required for skip."`
	connection
}

func (c *recoveryOriginals) Run(a *app) error {
	var decided api.OriginalsDecided
	decision := api.OriginalsDecision{Decision: c.Decision, Files: c.Files}
	if _, err := a.call(c.connection, http.MethodPost, "/recovery/originals", nil, decision, &decided); err != nil {
		return err
	}
	if c.Decision == "deliver" {
		a.progress("files queued for delivery: %d", decided.Files)
	} else {
		a.progress("files skipped: %d", decided.Files)
	}
	return nil
}
