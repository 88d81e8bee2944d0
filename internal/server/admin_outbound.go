package server

import (
	"context"
	"encoding/json"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/accounts"
	"github.com/edigw/edigw/internal/outbound"
)

// actOnOutbound carries out an operator's action on an outbound message and audits it in the same transaction.
func (s *Server) actOnOutbound(ctx context.Context, by accounts.Identity, m *outbound.Message, action outbound.Action,
	note string) (*outbound.Message, error) {
	audit := func(ctx context.Context, tx pgx.Tx, result *outbound.Message) error {
		detail := map[string]any{"note": note, "number": m.Number, "status": m.Status}
		if result.ID != m.ID {
			detail["new_outbound_id"] = result.ID
		}
		text, err := json.Marshal(detail)
		if err != nil {
			return err
		}
		return s.Admin.accounts.Audit(ctx, tx, accounts.Entry{Who: by.Person, Role: by.Role, Action: "outbound." + string(action),
			Subject: m.ID.String(), Partner: m.Partner, Detail: text})
	}
	return s.submissions.Store.Act(ctx, m, outbound.Request{Action: action, By: by.Person, Note: note, Audit: audit})
}
