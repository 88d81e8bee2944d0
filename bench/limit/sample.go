package limit

import (
	"context"
	"encoding/json"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/bench/internal/realistic"
	"github.com/edigw/edigw/bench/invoic"
	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/edifact"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/format/readers"
)

// sampleInvoice returns the interchange with that many realistic lines that the benchmarks send to the gateway.
func sampleInvoice(lines int) []byte {
	if lines == 20 {
		return realistic.Ordinary(1)
	}
	return invoic.Realistic(invoic.Long(1, int64(lines)))
}

// storeSample fills the table sample with the lines of an invoice, as the gateway maps them.
func storeSample(ctx context.Context, conn *pgx.Conn, invoice []byte) error {
	lines, err := mapLines(invoice)
	if err != nil {
		return err
	}
	text, err := json.Marshal(lines)
	if err != nil {
		return err
	}
	_, err = conn.Exec(ctx, `insert into bound.sample select * from json_populate_recordset(null::bound.sample, $1)`, string(text))
	return err
}

func mapLines(invoice []byte) (lines []model.Line, err error) {
	payload := edi.Bytes(invoice)
	ic, err := edifact.Reader{}.Split(payload, 0)
	if err != nil {
		return nil, err
	}
	err = edifact.Reader{}.Scan(payload, ic, func(i int, body *edi.Body) error {
		for _, handler := range readers.Handlers() {
			if handler.Type != "INVOIC" {
				continue
			}
			d, findings := handler.Map(ic, i, body, nil)
			if d == nil {
				return fmt.Errorf("map the sample invoice: %v", findings)
			}
			lines = d.Lines
		}
		return nil
	})
	return lines, err
}
