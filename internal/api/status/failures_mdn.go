package status

import (
	"context"
	"slices"
	"time"

	"github.com/edigw/edigw/accounts"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/locale"
	"github.com/edigw/edigw/internal/platform/header"
	"github.com/edigw/edigw/journal"
	"github.com/edigw/edigw/partners"
)

const (
	causeMDNNotSent  = "mdn-not-sent"
	causeUnconfirmed = "acknowledgement-unconfirmed"
)

// unsentMDNs finds the partners that have recently asked for an asynchronous MDN at a URL that is still not allowed.
func (s *failureSearch) unsentMDNs(ctx context.Context) error {
	ids := slices.DeleteFunc(slices.Clone(s.ids), func(id string) bool {
		return !s.partners[id].Active || len(s.partners[id].AS2.Names) == 0
	})
	if len(ids) == 0 {
		return nil
	}
	rows, err := s.Journal.UnsentReceipts(ctx, ids, unsentDepth(len(ids)))
	found := map[string]bool{}
	for _, d := range rows {
		if found[d.Partner] || !stillLacksMDN(s.partners[d.Partner], d, s.now) {
			continue
		}
		found[d.Partner] = true
		f := deliveryFailure("unsent_acknowledgement", EntryOf(d))
		f.Name = "MDN"
		f.Diagnosis = diagnoseUnsentMDN(d)
		s.add(f)
	}
	return err
}

// stillLacksMDN reports whether a delivery with an unsent MDN is recent, and its URL is still not allowed.
func stillLacksMDN(p *partners.Partner, d *journal.Delivery, now time.Time) bool {
	return now.Sub(d.Received) <= queueWindow && !header.HasHost(p.AS2.MDNHosts, d.UnsentReceipt)
}

// openUnsentMDN returns the delivery behind a partner's queue item for unsent MDNs, or nil if there is no such item.
func (r Reader) openUnsentMDN(ctx context.Context, p *partners.Partner) (*journal.Delivery, error) {
	rows, err := r.Journal.UnsentReceipts(ctx, []string{p.ID}, MaxUnsentDepth)
	i := slices.IndexFunc(rows, func(d *journal.Delivery) bool { return stillLacksMDN(p, d, time.Now()) })
	if err != nil || i < 0 || len(p.AS2.Names) == 0 {
		return nil, err
	}
	dismissals, err := r.Accounts.ListAudit(ctx, accounts.AuditFilter{Action: DismissalAction,
		Subject: itemID("unsent_acknowledgement", p.ID, causeMDNNotSent), Since: rows[i].Received, Limit: 1})
	if err != nil || len(dismissals) > 0 {
		return nil, err
	}
	return rows[i], nil
}

func diagnoseUnsentMDN(d *journal.Delivery) *api.Diagnosis {
	diagnosis := DiagnosisOf(&journal.Diagnosis{Cause: causeMDNNotSent})
	if host := header.HostPort(d.UnsentReceipt); host != "" {
		diagnosis.Summary = locale.Say("failures.mdn_host", host)
		diagnosis.Remedy = locale.Say("failures.mdn_host.remedy", host)
	}
	return diagnosis
}
