package documents

import (
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/postgres/pgbulk"
)

// addNumber adds n with its scale, null where there is none.
func addNumber(c *pgbulk.Column, n model.Number) {
	if !n.Valid() {
		c.Null()
		return
	}
	var plain [64]byte
	c.Numeric(model.AppendNumber(n, plain[:0]))
}

// addPosition adds n, null where it is 0.
func addPosition(c *pgbulk.Column, n int) {
	if n == 0 {
		c.Null()
		return
	}
	c.Int4(int32(n))
}
