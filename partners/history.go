package partners

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"
)

// Revision describes one applied configuration and how it differs from the previous one.
type Revision struct {
	Number  int32         `json:"revision"`
	Cause   string        `json:"cause"`
	By      string        `json:"applied_by,omitempty"` // empty if not recorded
	Applied time.Time     `json:"applied_at"`
	Fields  []FieldChange `json:"fields,omitempty"`
	// Testing is set if the revision is in the testing stage. A live partner cannot be restored to it.
	Testing bool `json:"testing,omitempty"`
	// Effective lists the settings that this release reads differently from the release that stored them. Before is the
	// stored value, and After is the value that applies.
	Effective []FieldChange `json:"effective,omitempty"`
}

// storedRevision decodes a partner's revision as it was applied, and lists the settings whose effect has changed since.
func storedRevision(stored []byte) (PartnerSpec, []FieldChange, error) {
	applied, err := decodeSpec(stored, storedSpec.applied)
	if err != nil {
		return applied, nil, err
	}
	effective, err := partnerSpec(stored)
	return applied, fieldsBetween(applied, effective), err
}

// History returns a partner's revisions, newest first. It returns at most limit revisions, and only those whose number
// is lower than before. A zero value for either argument removes that restriction. The error wraps ErrUnknown if the
// partner does not exist.
func (s *Store) History(ctx context.Context, partner string, before int32, limit int) ([]Revision, error) {
	return s.history(ctx, partner, `
		select revision, cause, applied_by, applied_at, spec
		from partner_revision where partner_id = $1 and not expired and ($2 = 0 or revision < $2)
		order by revision desc limit nullif($3, 0)`, before, limit,
		func(spec []byte) (any, []FieldChange, error) { return storedRevision(spec) })
}

// OrganisationHistory is like History, but for an organisation. An organisation that has not changed since revisions
// were introduced has no history.
func (s *Store) OrganisationHistory(ctx context.Context, organisation string, before int32, limit int) ([]Revision, error) {
	return s.history(ctx, organisation, `
		select revision, cause, applied_by, applied_at, spec
		from organisation_revision where organisation_id = $1 and ($2 = 0 or revision < $2)
		order by revision desc limit nullif($3, 0)`, before, limit, func(spec []byte) (any, []FieldChange, error) {
		var o OrganisationSpec
		err := json.Unmarshal(spec, &o)
		o.normalise()
		return o, nil, err
	})
}

// RevisionOf returns the effective configuration of a partner's revision, which is the one that restoring it would
// apply. The error wraps ErrUnknown if there is no such revision.
func (s *Store) RevisionOf(ctx context.Context, partner string, number int32) (*PartnerSpec, error) {
	return revisionOf(ctx, s.Pool, partner, number)
}

// StoredRevision is like RevisionOf, but returns the configuration as it was stored, and the settings that now have
// another effect (see Revision.Effective). Settings that were introduced later have their defaults.
func (s *Store) StoredRevision(ctx context.Context, partner string, number int32) (*PartnerSpec, []FieldChange, error) {
	var spec PartnerSpec
	var effective []FieldChange
	err := readRevision(ctx, s.Pool, partner, number, func(stored []byte) (err error) {
		spec, effective, err = storedRevision(stored)
		return err
	})
	if err != nil {
		return nil, nil, err
	}
	return &spec, effective, nil
}

// revisionOf reads through q, so that a transaction does not wait for a second connection.
func revisionOf(ctx context.Context, q rowQuerier, partner string, number int32) (*PartnerSpec, error) {
	var spec PartnerSpec
	err := readRevision(ctx, q, partner, number, func(stored []byte) (err error) {
		spec, err = partnerSpec(stored)
		return err
	})
	if err != nil {
		return nil, err
	}
	return &spec, nil
}

func readRevision(ctx context.Context, q rowQuerier, partner string, number int32, decode func([]byte) error) error {
	var stored []byte
	err := q.QueryRow(ctx, `select spec from partner_revision where partner_id = $1 and revision = $2 and not expired`,
		partner, number).Scan(&stored)
	switch {
	case errors.Is(err, pgx.ErrNoRows):
		err = ErrUnknown
	case err == nil:
		err = decode(stored)
	}
	if err != nil {
		return fmt.Errorf("revision %d of partner %s: %w", number, partner, err)
	}
	return nil
}

// Spec returns a partner's current configuration, including inherited settings. The error wraps ErrUnknown if the
// partner does not exist.
func (s *Store) Spec(ctx context.Context, partner string) (*PartnerSpec, error) {
	c, err := s.snapshotOf(ctx, partner)
	if err != nil {
		return nil, err
	}
	return &c.partners[partner].spec, nil
}

type rowQuerier interface {
	QueryRow(ctx context.Context, sql string, args ...any) pgx.Row
}

// history reads revisions, newest first. It fetches one more than limit, because the changes of a revision are computed
// by comparing it with its predecessor.
func (s *Store) history(ctx context.Context, id, query string, before int32, limit int,
	decode func([]byte) (spec any, effective []FieldChange, err error)) ([]Revision, error) {
	most := limit
	if limit > 0 {
		most++
	}
	rows, err := s.Pool.Query(ctx, query, id, before, most)
	if err != nil {
		return nil, fmt.Errorf("history of %s: %w", id, err)
	}
	var list []Revision
	var specs []any
	var r Revision
	var stored []byte
	_, err = pgx.ForEachRow(rows, []any{&r.Number, &r.Cause, &r.By, &r.Applied, &stored}, func() error {
		spec, effective, err := decode(stored)
		if err != nil {
			return err
		}
		r.Applied, r.Effective = r.Applied.UTC(), effective
		partner, _ := spec.(PartnerSpec)
		r.Testing = partner.Stage == StageTesting
		list, specs = append(list, r), append(specs, spec)
		return nil
	})
	if err != nil {
		return nil, fmt.Errorf("history of %s: %w", id, err)
	}
	if len(list) == 0 {
		return nil, fmt.Errorf("%s: %w", id, ErrUnknown)
	}
	for i := range list {
		var former any
		if i+1 < len(specs) {
			former = specs[i+1]
		}
		list[i].Fields = fieldsBetween(former, specs[i])
	}
	if limit > 0 && len(list) > limit {
		list = list[:limit]
	}
	return list, nil
}

// Left lists the labels of the tokens and certificates that were omitted when a revision was restored.
type Left struct {
	Tokens       []string `json:"tokens_left_out,omitempty"`
	Certificates []string `json:"certificates_left_out,omitempty"`
}

// RestoreTx restores a partner's configuration from an earlier revision, as a new revision. It keeps the current legal
// hold, and the tokens and certificates, since a credential that was removed may have been compromised. If withCredentials is set,
// tokens and certificates are restored too, except for tokens that have been revoked or now belong to another partner.
func (s *Store) RestoreTx(ctx context.Context, tx pgx.Tx, partner string, number int32, withCredentials bool) (changes Changes, left Left, err error) {
	spec, err := revisionOf(ctx, tx, partner, number)
	if err != nil {
		return nil, left, err
	}
	if _, err := tx.Exec(ctx, `select counter from configuration for update`); err != nil {
		return nil, left, fmt.Errorf("lock configuration: %w", err)
	}
	now, err := read(ctx, tx)
	if err != nil {
		return nil, left, fmt.Errorf("restore %s: %w", partner, err)
	}
	present := now.partners[partner].spec
	tokens := present.HTTP.Tokens
	if withCredentials {
		tokens = slices.DeleteFunc(slices.Clone(spec.HTTP.Tokens), func(t TokenSpec) bool {
			return slices.ContainsFunc(now.tokens, func(o Token) bool {
				return o.hex() == t.SHA256 && (o.Revoked != nil || o.Partner != partner)
			})
		})
	}
	for _, t := range spec.HTTP.Tokens {
		if !slices.ContainsFunc(tokens, func(o TokenSpec) bool { return o.SHA256 == t.SHA256 }) {
			left.Tokens = append(left.Tokens, t.Label)
		}
	}
	spec.HTTP.Tokens, spec.Stage = tokens, present.Stage
	spec.Retention.LegalHold, spec.LegalHoldReason = present.Retention.LegalHold, present.LegalHoldReason
	if !withCredentials {
		for _, c := range spec.Certificates {
			if !slices.ContainsFunc(present.Certificates, func(o CertificateSpec) bool { return o.Certificate == c.Certificate }) {
				left.Certificates = append(left.Certificates, c.Label)
			}
		}
		spec.Certificates = present.Certificates
	}
	spec.normalise()
	changes, err = s.Apply(ctx, tx, []Spec{{Partner: spec}})
	return changes, left, err
}
