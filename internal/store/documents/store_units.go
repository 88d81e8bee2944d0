package documents

import (
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/doc/model"
)

// maxCarried is how many packages of one SSCC are looked at, the latest ones.
const maxCarried = 100

// carriedFor is how long an SSCC is not to be used again: GS1 allows it after a year.
const carriedFor = 366 * 24 * time.Hour

// Carried is a despatch advice that contains a given SSCC.
type Carried struct {
	At       int // index of the requested SSCC
	Number   string
	Received time.Time
}

// QueueCarried finds, for each SSCC, the partner's latest despatch advice that contains it, and passes that despatch
// advice to the callback. QueueCarried considers only live documents from the past year whose test flag matches the
// test argument. For ssccs[i], it skips documents whose number is numbers[i], because they are revisions of the same
// despatch advice.
//
// It examines only the latest maxCarried packages with each SSCC, using the index alone. This limits the cost of a
// placeholder SSCC that occurs in every document.
//
// Deprecated: Use [QueueShipmentCandidates], which also finds other labels and delivery notes.
func QueueCarried(b *pgx.Batch, partnerID string, test bool, ssccs, numbers []string, each func(Carried)) {
	b.Queue(`
select k.at - 1, d.number, d.received_at
from unnest($3::text[], $4::text[]) with ordinality as k (sscc, number, at)
cross join lateral (
  select d.number, d.received_at
  from (
    select document_id from document_package
    where partner_id = $1 and sscc = k.sscc collate "C" and document_id >= $6
    order by document_id desc
    limit $5) p
  join document d on d.partner_id = $1 and d.document_id = p.document_id
  where d.number <> k.number collate "C" and d.class = '`+model.ClassDespatch+`'
    and d.state = 'live' and d.superseded_by is null and d.cancelled_by is null and d.test = $2 and d.function_code not in ('1', '17')
    and d.received_at > now() - interval '1 year'
  order by d.document_id desc
  limit 1) d`, partnerID, test, ssccs, numbers, maxCarried, idAt(time.Now().Add(-carriedFor-idSlack))).Query(func(rows pgx.Rows) error {
		var c Carried
		_, err := pgx.ForEachRow(rows, []any{&c.At, &c.Number, &c.Received}, func() error {
			each(c)
			return nil
		})
		return err
	})
}

// Elsewhere returns the CodeElsewhere finding for u, which also occurs in the despatch advice with the given number
// and date.
func Elsewhere(u model.Unit, number, day string) *edi.Error {
	return &edi.Error{Code: model.CodeElsewhere, Severity: edi.SeverityNote, Location: u.At,
		Text: fmt.Sprintf("SSCC %s also occurs in despatch advice %s, dated %s", u.SSCC, model.Shorten(number), day)}
}
