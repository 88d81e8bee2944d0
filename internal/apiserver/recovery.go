package apiserver

import (
	"net/http"
	"time"
)

var recoveryFilters = []Parameter{{"since", Time, nil}}

// showRecovery says what was acknowledged and does not stand in a database that went back.
func (c *call) showRecovery() error {
	var since *time.Time
	if t, asked := c.times["since"]; asked {
		since = &t
	}
	report, err := c.api.Recover(c.ctx(), since)
	if err != nil {
		return err
	}
	return c.reply(http.StatusOK, report)
}
