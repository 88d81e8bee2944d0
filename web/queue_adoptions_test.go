//go:build integration

package web

import (
	"crypto/sha256"
	"net/url"
	"testing"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/store/accounts"
)

func TestWronglyAbsorbedInterchangesAreOneQueueItem(t *testing.T) {
	t.Parallel()
	r := newReviewer(t)
	for _, reference := range []string{"OLD1", "OLD2"} {
		r.MustExec(`insert into inbox (partner_id, message_id, kind, purge_on, state, answer, messages, delivery_id, first_at)
			values ('acme', 'unb:9520001000010:14:9520002000019:14:` + reference + `', 2, '2099-01-01', 9, 1, '', gen_random_uuid(), '2098-01-01Z')`)
		err := pgx.BeginFunc(t.Context(), r.Pool, func(tx pgx.Tx) error {
			im, _, err := dedup.BeginImportTx(t.Context(), tx, dedup.Import{ID: uuid.New(), FileSHA256: sha256.Sum256([]byte("RE-" + reference)), Started: time.Now()}, true)
			if err != nil {
				return err
			}
			row := gateway.ImportRow{Partner: "acme", Kind: "document", Class: "invoice", Type: "380", Number: "RE-" + reference, Date: "2026"}
			_, _, err = gateway.Importer{Partner: r.Directory.Partner, Now: time.Now}.ImportTx(t.Context(), tx, im.ID,
				gateway.ImportRows{First: 1, Rows: []gateway.ImportRow{row}, Last: true})
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
		r.Receive("acme", "", billed(reference, "RE-"+reference, "119.00"))
	}
	r.wantQueue(accounts.Viewer, "")
	// An earlier release also absorbed interchanges that are dated after the key and have unknown numbers. It stored no
	// content digest.
	r.MustExec(`delete from document_key`)
	r.MustExec(`update inbox set content_sha256 = null, content_version = 0, first_at = '2020-01-01Z' where message_id like '%:OLD_'`)

	for _, posted := range []string{"1", "2"} {
		item := r.wantQueue(accounts.Viewer, "", "failure")[0]
		if item.Cause != "unchecked_duplicates" || item.Risk != "high" || item.Partner != "acme" {
			t.Fatalf("queue item: %+v", item)
		}
		r.shows(r.open(item.Page), `id="re-evaluate"`)
		r.browse(r.session, "POST", item.Page, url.Values{"confirmed": {"true"}})
		if got := r.One(`select count(*)::text from document where number like 'RE-OLD_'`); got != posted {
			t.Fatalf("%s invoices are posted, want %s", got, posted)
		}
	}
	r.wantQueue(accounts.Viewer, "")
}
