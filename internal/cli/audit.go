package cli

import (
	"encoding/json"
	"time"
)

type auditCommand struct {
	List auditList `cmd:"" help:"List audit log entries, newest first."`
}

type auditList struct {
	Person  string    `placeholder:"NAME" help:"Filter by user."`
	Action  string    `placeholder:"WORD" help:"Filter by action, such as drift.decided, payload.read or partners.applied."`
	Subject string    `placeholder:"ID" help:"Filter by the subject of the action: its name, or the ID of an alert, document or token."`
	Partner string    `placeholder:"ID" help:"Filter by partner."`
	After   time.Time `placeholder:"TIME" help:"Show only entries made at or after this time, such as 2026-11-28T09:14:00Z."`
	Before  time.Time `placeholder:"TIME" help:"Show only entries made before this time."`
	listing
}

// auditEntry is an item of GET /audit.
type auditEntry struct {
	At      time.Time       `json:"at"`
	Person  string          `json:"person"`
	Role    string          `json:"role"`
	Action  string          `json:"action"`
	Subject string          `json:"subject"`
	Partner string          `json:"partner"`
	Detail  json.RawMessage `json:"detail"`
}

func (c *auditList) Run(a *app) error {
	q := c.filters("person", c.Person, "action", c.Action, "subject", c.Subject, "partner", c.Partner,
		"after", formatRFC3339(c.After), "before", formatRFC3339(c.Before))
	return list(a, c.listing, "/audit", q, []string{"AT", "USER", "ROLE", "ACTION", "SUBJECT", "PARTNER", "DETAIL"},
		func(e auditEntry) []string {
			detail := string(e.Detail)
			if detail == "{}" {
				detail = ""
			}
			return []string{formatTime(e.At), e.Person, e.Role, e.Action, e.Subject, e.Partner, shorten(detail, 100)}
		})
}
