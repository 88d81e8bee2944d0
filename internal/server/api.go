package server

import (
	"context"
	"crypto/sha256"
	"time"

	"github.com/google/uuid"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"github.com/edigw/edigw/as2"
	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/api/backend"
	"github.com/edigw/edigw/internal/api/inspect"
	"github.com/edigw/edigw/internal/payables/matching"
	"github.com/edigw/edigw/internal/payables/suppliers"
	"github.com/edigw/edigw/internal/projection/baselines"
	"github.com/edigw/edigw/internal/retention/inventory"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/internal/store/journal"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/internal/transport/httpin"
	"github.com/edigw/edigw/internal/transport/source"
	"github.com/edigw/edigw/internal/transport/source/store"
	"github.com/edigw/edigw/partners"
	"github.com/edigw/edigw/partners/keys"
)

// httpDryRun implements "partners test": it processes an HTTP delivery without storing anything.
func httpDryRun(g *gateway.Gateway, now func() time.Time) func(context.Context, *partners.Partner, string,
	[]byte) (*gateway.Receipt, error) {
	return func(ctx context.Context, p *partners.Partner, messageID string, payload []byte) (*gateway.Receipt, error) {
		d := &gateway.Delivery{Transport: httpin.Transport, Partner: p, Payload: edi.Bytes(payload),
			SHA256: sha256.Sum256(payload), Received: now(),
			Render: httpin.Render, WithAcknowledgement: p.Policy.Acknowledge == "response"}
		if messageID != "" {
			d.TransportID = dedup.TransportKey(httpin.Transport, p.Organisation, messageID)
		}
		return g.Foresee(ctx, d)
	}
}

// newAPI builds the REST API and the console.
func (s *Server) newAPI(overAS2 *as2.Handler) *backend.Services {
	g, admin, pool := s.gateway, s.Admin, s.database.Pool
	publicKeys := &keys.Store{Pool: pool, Master: &keys.Master{}} // cannot decrypt private keys
	return &backend.Services{
		ConsoleURL: s.ConsoleURL, SSO: s.sso, Client: clientAddress(s.proxies), Front: s.publicEndpoint(publicKeys),
		Settings: s.config.Settings, Version: s.config.Version, Stopping: s.stopping, Log: s.log,
		NoWorkers: s.config.Workers == 0, NoEventWorkers: s.config.EventWorkers == 0,

		// Stores.
		Accounts: admin.accounts, Partners: admin.partners, Documents: documents.Store{Pool: pool, Recent: s.gateway.NewDocuments},
		Directory: admin.directory, Inbox: dedup.Inbox{Pool: pool}, Alerts: dedup.Alerts{Pool: pool}, Jobs: dedup.Jobs{Pool: pool},
		Journal: journal.Reader{Pool: pool}, Archive: s.archive, Habits: baselines.Store{Pool: pool},
		Effects: outbox.Effects{Pool: pool}, Feed: outbox.Feed{Pool: pool}, Outgoing: outbox.Outgoing{Pool: pool},
		Acknowledgements: outbox.Acknowledgements{Pool: pool}, Subscriptions: outbox.Subscriptions{Pool: pool},
		Sources: store.Store{Pool: pool}, Matching: matching.Store{Pool: pool}, Suppliers: suppliers.Store{Pool: pool},
		Payments: s.payables.Payments, Responses: s.payables.Responses, ERP: admin.erp,

		// Audited changes.
		Apply: admin.Apply, PatchPartner: admin.patchPartner, RestorePartner: admin.restorePartner,
		IssueToken: admin.IssueToken, RevokeToken: admin.revokeToken, SupplyKeys: admin.supplyKeys,
		BeginImport: admin.beginImport, ImportRows: admin.importRows, ImportFiles: admin.importFiles,
		Change: s.change, Report: admin.report, Record: admin.record,
		Submissions: s.submissions, ActOnOutbound: s.actOnOutbound, VerifyReceipt: s.verifyReceipt, TestChannel: s.testChannel,
		Purger: s.purger.Purger, Purge: s.requestPurge,
		ReceiptLog: inventory.ReceiptLog{Dir: s.config.receiptLogDir(), Days: s.config.ReceiptLogDays},
		DismissGap: func(p *partners.Partner, id uuid.UUID, person, reason string) outbox.Change {
			return baselines.Dismiss(p, id, person, reason, s.clock.Now(), s.clock.NewID())
		},

		// Processing and analysis.
		Gateway: g, Foresee: httpDryRun(g, s.clock.Now), TryAS2: as2DryRun(overAS2, admin.partners, g),
		Compare: inspect.CompareFirst, Names: inspect.NamesOf, Outline: inspect.Outliner(s.config.Tables),
		SignEvidence: admin.signEvidence, RefuseTarget: s.connections().refuse, Recover: s.reportRecovery,
		RefuseSource: func(spec *source.Spec) error { return spec.CheckEgress(s.egress) },
		Connections:  s.connections(), RestoreWarning: s.keeper.Warning, EndRecoveryWait: s.closeRecovery,
		ReplayArchive: s.replayArchive, Restores: s.keeper, Backups: s.scheduledBackups(),

		// Monitoring.
		Expiries: expiries(admin.directory.Partners, publicKeys), Receiving: s.metrics,
		Metrics: promhttp.HandlerFor(s.registry, promhttp.HandlerOpts{}), PublicMetrics: s.publicMetrics(),
		Profiling: s.config.Pprof,
		Checks: append(databaseChecks(s.database),
			backend.Check{Name: "writes", Run: g.Failing},
			backend.Check{Name: "spool", Run: g.Spool.Room},
			backend.Check{Name: "volume of the spool", Run: s.spoolVolume.Check, Only: true},
			backend.Check{Name: "volume of the database", Run: s.databaseVolume.Check},
			backend.Check{Name: "private keys", Run: admin.ring.Check, Only: true},
		),
	}
}
