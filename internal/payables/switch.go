package payables

import (
	"context"
	"fmt"
	"strings"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/payables/erp"
	"github.com/edigw/edigw/internal/payables/invoices"
	"github.com/edigw/edigw/internal/payables/payment"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/partners"
)

// ReviewSwitch implements partners.SwitchReviewer.
func ReviewSwitch(ctx context.Context, tx pgx.Tx, organisation string, members []*partners.Partner, s *partners.PaymentSwitch) (string, error) {
	destinations, err := erp.DestinationsOf(ctx, tx, organisation)
	if err != nil {
		return "", err
	}
	if s.To == "off" && len(destinations) > 0 {
		return fmt.Sprintf("an ERP destination needs payment checks; keep them on, or first delete %s",
			strings.Join(destinations, ", ")), nil
	}
	if s.Blocked, s.Pending, s.Purgeable, err = payment.CountOpen(ctx, tx, members); err != nil {
		return "", err
	}
	if s.To == "off" {
		s.Effects = []string{
			"New invoices are no longer matched or checked, and get no payment events.",
			fmt.Sprintf("Blocked invoices that leave the queue: %d. Pending invoices that stay unchecked: %d. None is released.", s.Blocked, s.Pending),
			fmt.Sprintf("Undecided invoices that are past their retention period, and can then be purged: %d.", s.Purgeable),
		}
		return "", nil
	}
	s.Purgeable = 0
	if s.Unchecked, err = invoices.CountUnchecked(ctx, tx, members); err != nil {
		return "", err
	}
	s.Effects = []string{
		"New invoices are checked, and can be blocked. Undecided invoices are kept beyond their retention period.",
		fmt.Sprintf("Blocked invoices that return to the queue: %d. Pending invoices whose checks continue: %d.", s.Blocked, s.Pending),
		fmt.Sprintf("Earlier invoices that count as evidence for duplicates: %d. Only a backfill releases them and hands them over.", s.Unchecked),
	}
	return "", nil
}

// JudgeAccounts implements gateway.Gateway.JudgeAccounts. Without payment checks it does not decide, so the gateway
// compares with the accounts that it has seen.
func JudgeAccounts(ctx context.Context, q documents.Querier, p *partners.Partner, d *model.Document) (known, decided bool, err error) {
	if p.PaymentChecksOff {
		return false, false, nil
	}
	return payment.JudgeAccounts(ctx, q, p, d)
}
