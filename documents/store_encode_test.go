package documents

import (
	"errors"
	"reflect"
	"testing"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/columns"
)

func TestEncodingInAdvanceQueuesTheSameRows(t *testing.T) {
	t.Parallel()
	var plain, encoded []Row
	for i, text := range [][]byte{summed(t), despatched(t), summed(t), invoice810(t), notice856(t)} {
		d, _ := single(t, text)
		d.ID = newID(t)
		plain, encoded = append(plain, Row{Document: d}), append(encoded, Row{Document: d, Encoded: Encode(d)})
		switch i {
		case 2: // the document key check adds a finding
			d.Detail.Findings = append(d.Detail.Findings, Finding{Severity: "note", Code: CodeElsewhere})
		case 3:
			encoded[i].Encoded = nil
		}
	}
	for attempt := range 2 { // a transaction may be retried
		var want, got pgx.Batch
		if err := errors.Join(Queue(&want, "acme", plain), Queue(&got, "acme", encoded)); err != nil {
			t.Fatal(err)
		}
		if got.Len() != 3 || !reflect.DeepEqual(got.QueuedQueries, want.QueuedQueries) {
			t.Errorf("attempt %d: the statements differ", attempt)
		}
	}

	d := plain[0].Document
	d.Lines[0].Description = "a\x00b"
	if err := Queue(&pgx.Batch{}, "acme", []Row{{Document: d, Encoded: Encode(d)}}); !errors.Is(err, columns.ErrText) {
		t.Errorf("a line with NUL: %v", err)
	}
}
