package undelivered_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/internal/store/undelivered"
	"github.com/edigw/edigw/internal/testkit/pgtest"
)

func TestOnlyTheEventsThatASubscriptionWantsKeepTheirDocuments(t *testing.T) {
	pool, ctx := pgtest.New(t), t.Context()
	if _, err := pool.Exec(ctx, `
		with s as (insert into subscription (name, spec, from_xid) values ('erp', '{}', '0'))
		insert into outbox (partner_id, event_id, purge_month, kind, type, body)
		select 'acme', gen_random_uuid(), '2024-01-01', 'event', t, jsonb_build_object('document_id', t) from unnest($1::text[]) as t`,
		outbox.Types); err != nil {
		t.Fatal(err)
	}
	patterns := []string{"*"}
	for _, typ := range outbox.Types {
		group, _, _ := strings.Cut(typ, ".")
		patterns = append(patterns, typ, group+".*")
	}
	specs := []outbox.Spec{{Types: []string{"document.*"}, Folder: &outbox.FolderSpec{}}}
	for _, pattern := range patterns {
		specs = append(specs, outbox.Spec{Types: []string{pattern}})
	}
	for _, spec := range specs {
		if _, err := pool.Exec(ctx, `update subscription set spec = $1`, spec); err != nil {
			t.Fatal(err)
		}
		var kept []string
		err := pool.QueryRow(ctx, `select array_agg(id order by id) from (`+undelivered.Documents("array['acme']")+`) as u`).Scan(&kept)
		if err != nil || !slices.Equal(kept, spec.Wants()) {
			t.Errorf("%s keeps the documents of %v, want %v: %v", spec.Types, kept, spec.Wants(), err)
		}
	}
}
