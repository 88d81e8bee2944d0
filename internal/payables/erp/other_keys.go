package erp

import (
	"context"
	"slices"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/doc/identity"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/payables/erp/adapter"
	"github.com/edigw/edigw/internal/payables/suppliers"
	"github.com/edigw/edigw/internal/store/documents"
)

// lookupOtherKeys asks for an absent invoice under the keys that it would have if it named its supplier by another
// identifier. A restore may have removed a copy in another format, which the ERP has under such a key.
func (r *run) lookupOtherKeys(ctx context.Context) (adapter.Result, error) {
	keys, err := r.otherKeys(ctx)
	if err != nil {
		return adapter.Result{}, err
	}
	for _, key := range keys {
		ref := r.ref
		ref.Key, ref.ID = key, key
		ref.EntryID, ref.Notes, ref.Remember = "", nil, nil
		answer, err := r.adapter.Lookup(ctx, &ref)
		if err != nil {
			return adapter.Result{}, err
		}
		if answer.Presence == adapter.Other || answer.Presence == adapter.Found && answer.Entry.Status != documents.Refused {
			return adapter.Result{Presence: adapter.Other, Entry: answer.Entry}, nil
		}
	}
	return adapter.Result{Presence: adapter.Absent}, nil
}

func (r *run) otherKeys(ctx context.Context) (keys []uuid.UUID, err error) {
	p, err := r.store.partner(r.partner)
	if err != nil {
		return nil, err
	}
	stored, err := documents.LoadHeaders(ctx, r.store.Pool, r.partner, []uuid.UUID{r.document})
	if err != nil || len(stored) == 0 {
		return nil, err
	}
	d := &stored[0].Document
	resolved, err := suppliers.Resolve(ctx, r.store.Pool, []suppliers.Query{suppliers.QueryFor(p, d)})
	if err != nil {
		return nil, err
	}
	ids := resolved[0].Party.Identifiers
	parties := []model.Party{{Name: resolved[0].Party.Name}}
	if entry := resolved[0].Entry(); entry != nil {
		ids = slices.Concat(ids, entry.Identifiers)
		parties = append(parties, model.Party{Name: entry.Name})
	}
	for _, id := range ids {
		parties = append(parties, model.Party{TaxID: id}, model.Party{ID: model.Identifier{Value: id}})
	}
	for _, party := range parties {
		party.Role = "supplier"
		d.Detail.Parties = []model.Party{party}
		key := identity.Summarise(d).DocumentKey(identity.Owner{Organisation: p.Organisation, Partner: p.ID}, 0)
		if key != r.ref.Key && !slices.Contains(keys, key) {
			keys = append(keys, key)
		}
	}
	return keys, nil
}
