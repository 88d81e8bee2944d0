package status

import (
	"context"
	"slices"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/locale"
	"github.com/edigw/edigw/internal/platform/header"
	"github.com/edigw/edigw/journal"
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
		allowedSince := header.HasHost(s.partners[d.Partner].AS2.MDNHosts, d.UnsentReceipt)
		if found[d.Partner] || allowedSince || s.now.Sub(d.Received) > queueWindow {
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

func diagnoseUnsentMDN(d *journal.Delivery) *api.Diagnosis {
	diagnosis := DiagnosisOf(&journal.Diagnosis{Cause: causeMDNNotSent})
	if host := header.HostPort(d.UnsentReceipt); host != "" {
		diagnosis.Summary = locale.Say("failures.mdn_host", host)
		diagnosis.Remedy = locale.Say("failures.mdn_host.remedy", host)
	}
	return diagnosis
}
