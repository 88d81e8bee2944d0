package journal

import (
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/postgres/pgbulk"
)

// textOrNull appends s, cleaned and truncated, or NULL if it is empty.
func textOrNull(c *pgbulk.Column, s string) { c.TextOrNull(clean(s, maxText)) }

// idOrNull appends u, or NULL if it is nil.
func idOrNull(c *pgbulk.Column, u *uuid.UUID) {
	if u == nil {
		c.Null()
		return
	}
	c.UUID(*u)
}

// monthOrNull appends t, or NULL if it is nil.
func monthOrNull(c *pgbulk.Column, t *time.Time) {
	if t == nil {
		c.Null()
		return
	}
	c.Date(*t)
}
