package scenarios_test

import (
	"crypto/sha256"
	"fmt"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/partners"
)

// giveAS4ID lets a partner's AS4 party ID be urn:PARTNER, without the certificates that its settings would need.
func (r *rig) giveAS4ID(partner string) {
	p := r.Directory.Partner(partner)
	p.AS4 = &partners.AS4{}
	p.AS4.From.ID = "urn:" + partner
}

// adoptUnchecked stores an interchange as an earlier release did that took it for the duplicate of an imported key.
func (r *rig) adoptUnchecked(n int) {
	ctx, number := r.T.Context(), fmt.Sprint("RE-", n)
	key := fmt.Sprint("unb:9520001000010:14:9520002000019:14:", n)
	r.exec(`insert into inbox (partner_id, message_id, kind, purge_on, state, answer, messages, delivery_id, first_at)
		values ('acme', '%s', 2, '2099-01-01', 9, 1, '', gen_random_uuid(), '2098-01-01Z')`, key)
	r.must(pgx.BeginFunc(ctx, r.Pool, func(tx pgx.Tx) error {
		im, _, err := dedup.BeginImportTx(ctx, tx, dedup.Import{ID: uuid.New(), FileSHA256: sha256.Sum256([]byte(number)), Started: time.Now()}, true)
		if err != nil {
			return err
		}
		row := gateway.ImportRow{Partner: "acme", Kind: "document", Class: "invoice", Type: "380", Number: number, Date: "2026"}
		_, _, err = gateway.Importer{Partner: r.Directory.Partner, Now: time.Now}.ImportTx(ctx, tx, im.ID,
			gateway.ImportRows{First: 1, Rows: []gateway.ImportRow{row}, Last: true})
		return err
	}))
	r.Receive("acme", "", invoice("acme", n))
	r.exec(`delete from document_key;
		update inbox set content_sha256 = null, content_version = 0, first_at = '2020-01-01Z' where message_id = '%s'`, key)
}
