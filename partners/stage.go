package partners

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/goccy/go-yaml/ast"
	"github.com/goccy/go-yaml/token"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/store/approval"
)

// The stages of a partner. Everything that is exchanged during StageTesting is test data.
//
// A partner can be created in either stage, and only [Store.GoLive] changes it. There is no way back, because a partner
// that has been told to send real invoices would have them acknowledged and never posted.
const (
	StageTesting = "testing"
	StageLive    = "live"
)

// WasTestingAt reports whether t lies in a testing stage that has ended. The stage is taken to end on a whole second,
// which is the resolution of IMAP and AMQP.
func (p *Partner) WasTestingAt(t time.Time) bool {
	return !t.IsZero() && !t.Before(p.TestedFrom) && t.Before(p.LiveSince.Truncate(time.Second))
}

// AgreedTypes lists the message types that must be tested before a partner goes live.
type AgreedTypes struct {
	Receive []string `yaml:"receive,omitempty" json:"receive,omitempty"` // from the partner
	Send    []string `yaml:"send,omitempty" json:"send,omitempty"`       // to the partner
}

func (d *document) agreedTypes(into *AgreedTypes) func(ast.Node, string) {
	return func(n ast.Node, path string) {
		const what = "an upper-case message type like INVOIC, 850 or UBL-INVOICE"
		d.mapping(n, path, field{"receive", d.list(&into.Receive, messageType, what)}, field{"send", d.list(&into.Send, messageType, what)})
	}
}

// checkAgreedTypes reports a type that is agreed but would be rejected.
func (d *document) checkAgreedTypes(s *PartnerSpec, at *token.Token) {
	for _, name := range s.AgreedTypes.Receive {
		if slices.Contains(s.acceptedTypes(), name) {
			continue
		}
		setting := "it to types"
		if class := msgtype.ClassOfType(name); class != nil && class.OptIn {
			setting = class.Name + " to documents.opt_in"
			if class.With != "" {
				setting = class.With + " to documents.opt_in"
			}
		}
		d.fault(at, "agreed_types.receive", "the partner may not send %s; add %s", name, setting)
	}
}

// keepStages gives each partner in specs its present stage, and reports those that name the other one. A live partner is
// stored without a stage.
func (c *configuration) keepStages(before *configuration, specs []Spec) (faults Faults) {
	for _, spec := range specs {
		if spec.Partner == nil {
			continue
		}
		p, old := &c.partners[spec.Partner.ID].spec, before.partners[spec.Partner.ID]
		testing := p.Stage == StageTesting
		if old != nil {
			testing = old.spec.Stage == StageTesting && old.liveSince.IsZero()
		}
		switch {
		case testing && p.Stage == StageLive:
			faults = append(faults, spec.fault("stage", "the partner is in testing; to take it live, choose Go live in the console, "+
				"or run `edigw partners go-live %s`", p.ID))
		case !testing && p.Stage == StageTesting:
			faults = append(faults, spec.fault("stage", "the partner is live and cannot return to testing, where its real invoices "+
				"would not be posted; remove this key, and use the test indicator (UNB 0035, ISA15) for further tests"))
		}
		if p.Stage = ""; testing {
			p.Stage = StageTesting
		}
	}
	return faults
}

// StageProgress is the stored progress of a partner's testing stage.
type StageProgress struct {
	Request    *GoLiveRequest  // nil if none awaits approval
	Connection *ConnectionTest // nil before the first test
}

// GoLiveRequest is a request to go live that a second person must approve. It lapses when the partner's settings change.
type GoLiveRequest struct {
	By       approval.Person `json:"by"`
	At       time.Time       `json:"at"`
	Revision int32           `json:"revision"`
	Reason   string          `json:"reason,omitempty"` // for going live with an incomplete checklist
}

// ConnectionTest is the result of testing the channel through which documents are sent to a partner.
type ConnectionTest struct {
	At     time.Time `json:"at"`
	OK     bool      `json:"ok"`
	Detail string    `json:"detail"`
}

// StageProgress returns a partner's progress. The error wraps ErrUnknown if the partner does not exist.
func (s *Store) StageProgress(ctx context.Context, partner string) (p StageProgress, err error) {
	err = s.Pool.QueryRow(ctx, `
		select case when (go_live_request->'revision')::int = revision then go_live_request end, connection_test
		from partner where partner_id = $1`, partner).Scan(&p.Request, &p.Connection)
	if errors.Is(err, pgx.ErrNoRows) {
		err = ErrUnknown
	}
	if err != nil {
		return p, fmt.Errorf("partner %s: %w", partner, err)
	}
	return p, nil
}

// GoLiveRequests returns the requests that await approval, by partner.
func (s *Store) GoLiveRequests(ctx context.Context) (map[string]GoLiveRequest, error) {
	requests := map[string]GoLiveRequest{}
	err := s.Pool.QueryRow(ctx, `
		select coalesce(jsonb_object_agg(partner_id, go_live_request), '{}') from partner
		where (go_live_request->'revision')::int = revision`).Scan(&requests)
	if err != nil {
		return nil, fmt.Errorf("list the requests to go live: %w", err)
	}
	return requests, nil
}

// RecordConnectionTest returns the change that stores the result of a partner's latest connection test.
func (s *Store) RecordConnectionTest(partner string, t ConnectionTest) func(context.Context, pgx.Tx) error {
	return func(ctx context.Context, tx pgx.Tx) error {
		if _, err := tx.Exec(ctx, `update partner set connection_test = $2 where partner_id = $1`, partner, t); err != nil {
			return fmt.Errorf("record the connection test of partner %s: %w", partner, err)
		}
		return nil
	}
}

// RequestGoLive returns the change that replaces a partner's request to go live. A nil request withdraws it.
func (s *Store) RequestGoLive(partner string, r *GoLiveRequest) func(context.Context, pgx.Tx) error {
	return func(ctx context.Context, tx pgx.Tx) error {
		if _, err := tx.Exec(ctx, `update partner set go_live_request = $2 where partner_id = $1`, partner, r); err != nil {
			return fmt.Errorf("record the request to take partner %s live: %w", partner, err)
		}
		return nil
	}
}

// GoLive returns the change that ends a partner's testing stage with a new revision. approved is the request that is
// being approved, or nil if no approval is needed. The change fails with ErrMoved unless the partner is in testing, is at
// the given revision, and still has that request.
func (s *Store) GoLive(partner string, revision int32, approved *GoLiveRequest) func(context.Context, pgx.Tx) error {
	return func(ctx context.Context, tx pgx.Tx) error {
		if _, err := tx.Exec(ctx, `select counter from configuration for update`); err != nil {
			return fmt.Errorf("lock configuration: %w", err)
		}
		var stored []byte
		err := tx.QueryRow(ctx, `
			update partner set live_since = clock_timestamp(), go_live_request = null
			where partner_id = $1 and revision = $2 and spec->>'stage' = 'testing' and ($3::jsonb is null or go_live_request = $3)
			returning spec`, partner, revision, approved).Scan(&stored)
		if errors.Is(err, pgx.ErrNoRows) {
			err = ErrMoved
		}
		if err != nil {
			return fmt.Errorf("take partner %s live: %w", partner, err)
		}
		spec, err := partnerSpec(stored)
		if err != nil {
			return err
		}
		spec.Stage = StageLive
		_, err = s.Apply(ctx, tx, []Spec{{Partner: &spec}})
		return err
	}
}
