// Package backend declares what the API and the console need from the rest of the program: the stores, and the
// operations that span several of them. Package server supplies the implementations.
package backend

import (
	"context"
	"crypto/x509"
	"log/slog"
	"net/http"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/sso"
	"github.com/edigw/edigw/internal/doc/compare"
	"github.com/edigw/edigw/internal/outbound"
	"github.com/edigw/edigw/internal/payables/erp"
	"github.com/edigw/edigw/internal/payables/matching"
	"github.com/edigw/edigw/internal/payables/payment"
	"github.com/edigw/edigw/internal/payables/respond"
	"github.com/edigw/edigw/internal/payables/suppliers"
	"github.com/edigw/edigw/internal/projection/archive"
	"github.com/edigw/edigw/internal/projection/baselines"
	"github.com/edigw/edigw/internal/restore/backupstate"
	"github.com/edigw/edigw/internal/restore/detection"
	"github.com/edigw/edigw/internal/retention/inventory"
	"github.com/edigw/edigw/internal/retention/purge"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/internal/store/journal"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/internal/transport/source"
	"github.com/edigw/edigw/internal/transport/source/store"
	"github.com/edigw/edigw/internal/transport/submit"
	"github.com/edigw/edigw/partners"
)

// Services are the stores and operations behind the operations listener. All fields are required unless noted.
type Services struct {
	Accounts         *accounts.Store
	Partners         *partners.Store
	Directory        *partners.Directory // nil means that every organisation has payment checks on
	Inbox            dedup.Inbox
	Alerts           dedup.Alerts
	Journal          journal.Reader
	Documents        documents.Store
	Jobs             dedup.Jobs
	NoWorkers        bool // this process leaves deferred jobs to others
	NoEventWorkers   bool // likewise for events
	Effects          outbox.Effects
	Feed             outbox.Feed
	Outgoing         outbox.Outgoing
	Subscriptions    outbox.Subscriptions
	Acknowledgements outbox.Acknowledgements
	Sources          store.Store
	Matching         matching.Store
	Suppliers        suppliers.Store
	Payments         *payment.Store
	Responses        *respond.Responder
	ERP              *erp.Store
	Habits           baselines.Store
	Gateway          *gateway.Gateway     // applies drift decisions, replays and discards
	Purger           *purge.Purger        // reports the purge status and computes purge previews
	Archive          *archive.Archive     // nil reads only the packs in the database
	ReceiptLog       inventory.ReceiptLog // optional
	Submissions      *submit.Service      // accepts documents for sending, and stores the outbound messages

	// Apply applies partner YAML and writes the audit entry in one transaction. It records managedBy (partners.ByFile
	// or partners.ByConsole) for each partner and organisation in the YAML. If the YAML is invalid, the error is of
	// type partners.Faults. If the on argument is not nil and differs from the current configuration version, the
	// error is a *partners.MovedError.
	Apply func(ctx context.Context, by accounts.Identity, text []byte, on *int64, managedBy string) (partners.Changes, error)
	Front Front // the ingress as partners see it
	// Receiving counts the requests that this process rejected without a receipt.
	Receiving *gateway.Metrics
	// PatchPartner applies a merge patch if the partner is at the given revision, and writes the audit entry in the
	// same transaction.
	PatchPartner func(ctx context.Context, by accounts.Identity, partner string, revision int32, patch []byte) (partners.Changes, error)
	// RestorePartner restores an earlier revision as a new one and writes the audit entry in the same transaction. It
	// returns the credentials that were not restored. The on argument has the same meaning as for Apply.
	RestorePartner func(ctx context.Context, by accounts.Identity, partner string, revision int32, withCredentials bool, on *int64) (partners.Changes, partners.Left, error)
	// Foresee performs a dry run of a plain HTTP delivery from the partner, with an optional Idempotency-Key, and
	// returns the receipt.
	Foresee func(ctx context.Context, p *partners.Partner, messageID string, payload []byte) (*gateway.Receipt, error)
	// TryAS2 performs a dry run of an AS2 delivery from the partner and returns the response. It is nil if AS2 is not
	// available.
	TryAS2 func(ctx context.Context, p *partners.Partner, payload []byte) (*api.TriedAS2, error)
	// TestChannel tests the channel through which documents are sent to a partner, which must have one.
	TestChannel func(ctx context.Context, p *partners.Partner) api.ChannelTest
	// SupplyKeys creates the missing gateway keys for a partner's transports and writes the audit entries in one
	// transaction. The error wraps accounts.ErrUnfit if no master key is configured.
	SupplyKeys func(ctx context.Context, by accounts.Identity, p *partners.Partner) error
	// IssueToken creates a partner token for plain HTTP and writes the audit entry in one transaction. The returned
	// secret cannot be retrieved later.
	IssueToken func(ctx context.Context, by accounts.Identity, partner, label string, expires time.Time) (string, error)
	// RevokeToken permanently revokes a partner token and writes the audit entry in one transaction.
	RevokeToken func(ctx context.Context, by accounts.Identity, partner, label string) error
	// Report records the ERP status of a document and writes the audit entry in one transaction. The error wraps
	// documents.ErrReport if the report is invalid.
	Report func(ctx context.Context, by accounts.Identity, partner string, document uuid.UUID, r documents.Report) error
	// BeginImport starts importing deduplication keys from a file, or returns the existing import of that file. The
	// boolean result reports whether the import starts at the first row, in which case the audit entry is written in
	// the same transaction.
	BeginImport func(ctx context.Context, by accounts.Identity, im dedup.Import, again bool) (begun dedup.Import, opened bool, err error)
	// ImportRows imports the next rows of a file in one transaction. If they are the last rows of the file, it also
	// writes the audit entry. The error is a *gateway.NotTheNextRow if the rows are out of order.
	ImportRows func(ctx context.Context, by accounts.Identity, id uuid.UUID, rows gateway.ImportRows) (dedup.Import, []gateway.ImportFault, error)
	// ImportFiles is like ImportRows for a batch of payloads.
	ImportFiles func(ctx context.Context, by accounts.Identity, files *gateway.FileImport, last bool) (dedup.Import, []gateway.ImportNote, error)
	// Change runs the given change and writes the audit entry in one transaction. The error is an *outbox.SpecFault if
	// a subscription is invalid.
	Change func(ctx context.Context, by accounts.Identity, e accounts.Entry, detail any, do outbox.Change) error
	// ActOnOutbound carries out an action on an outbound message and writes the audit entry in one transaction. See
	// outbound.Store.Act for the result.
	ActOnOutbound func(ctx context.Context, by accounts.Identity, m *outbound.Message, action outbound.Action, note string) (*outbound.Message, error)
	// Reauthenticate authenticates the stored AS2 or AS4 requests of a refused message as of their arrival, and processes those
	// that pass. If all fail again, the result has a Diagnosis. If none can be tried, the error is a *gateway.Refusal. It is
	// optional, together with VerifyReceipt.
	Reauthenticate func(ctx context.Context, by gateway.Person, refused *journal.Delivery, dryRun bool) (*gateway.Replayed, error)
	// VerifyReceipt verifies the stored receipts of an outbound message again. If its delivery stays unknown, the error is a
	// *gateway.Refusal.
	VerifyReceipt func(ctx context.Context, by gateway.Person, m *outbound.Message, dryRun bool) (*gateway.Replayed, error)
	// DismissGap returns the change that closes a gap in a partner's control references.
	DismissGap func(p *partners.Partner, id uuid.UUID, person, reason string) outbox.Change
	// RefuseTarget returns an *outbox.SpecFault if the egress policy forbids a subscription's target.
	RefuseTarget func(*outbox.Spec) error
	// RefuseSource returns a *source.SpecError if the egress policy forbids a source's address.
	RefuseSource func(*source.Spec) error
	// ReceiveMail receives an email that an operator has assigned to a partner; see source.Host.ReceiveMail.
	ReceiveMail func(ctx context.Context, spec *source.Spec, content []byte, partner string, arrived time.Time) (source.MailResult, error)
	// Connections tests subscriptions and sources, and stores their secrets.
	Connections Connections
	// SignEvidence signs a manifest for an organisation. The error wraps ErrUnsigned if the organisation has no
	// suitable key.
	SignEvidence func(ctx context.Context, organisation string, manifest []byte) (*Signature, error)
	// Purge writes the audit entry and starts a purge run in the background. The error wraps purge.ErrElsewhere or
	// purge.ErrPaused if no run was started.
	Purge func(ctx context.Context, by accounts.Identity) (*purge.Report, error)
	// Recover finds messages that were acknowledged since the given time, or since the last restore, and are missing
	// from the database.
	Recover func(ctx context.Context, since *time.Time) (*detection.Report, error)
	// EndRecoveryWait gives up the messages that a partner has yet to resend after a restore, and audits that.
	EndRecoveryWait func(ctx context.Context, by accounts.Identity, partner string) error
	// ReplayArchive receives the archived originals that a restore has removed, of one partner or, if it is "", of all.
	ReplayArchive func(ctx context.Context, by accounts.Identity, partner string) error
	// Restores supplies the work queue with the losses of a restore. It may be nil.
	Restores Restores
	// Backups returns the state of the scheduled backups. It is nil unless the database is embedded.
	Backups func() (backupstate.State, error)
	// RestoreWarning returns the advice for resuming outbound delivery without a complete receipt log, or "". It may be nil.
	RestoreWarning func(context.Context) (string, error)
	// Expiries returns the expiry times of gateway keys and of active partners' certificates. Keys and certificates
	// that have a replacement are omitted.
	Expiries func(ctx context.Context, now time.Time) ([]outbox.Expiry, error)
	// Settings returns the settings of the process, without secret values.
	Settings func() []api.Setting
	// Outline splits text into segments, starting at the given offset and using the partner's parsing settings. If p
	// is nil, it splits the text into lines.
	Outline func(p *partners.Partner, text []byte, from int64) (*api.Outline, error)
	// Record writes an audit entry in its own transaction.
	Record func(ctx context.Context, e accounts.Entry) error
	// Compare returns the differences between two payloads. original is nil if it has been purged.
	Compare func(original, later []byte) *compare.Result
	// Names returns the dictionaries of a syntax, for a comparison.
	Names func(syntax string) compare.Names

	// ConsoleURL returns the public URL of this listener, without a trailing slash.
	ConsoleURL func() string
	// SSO is the OpenID provider for the console. It is nil if single sign-on is not configured.
	SSO *sso.Provider
	// Client returns the client address of a request, taking trusted proxies into account.
	Client func(*http.Request) string
	// Stopping is closed at shutdown, which ends live page updates. It may be nil.
	Stopping <-chan struct{}
	// Profiling enables /debug/pprof/ for administrators.
	Profiling bool
	// PublicMetrics serves /metrics to requests without a token. Metrics needs one that sees amounts.
	PublicMetrics http.Handler

	Checks  []Check      // for /readyz
	Metrics http.Handler // for /metrics
	Version string
	Log     *slog.Logger
}

// Check is a readiness check. If the check fails, its Run function returns the problem and the remedy.
type Check struct {
	Name string
	Run  func(ctx context.Context) error
	// Only marks a check as informational: a failure is reported but does not affect readiness.
	Only bool
}

// Front describes the ingress as it appears in the connection sheet given to a partner.
type Front struct {
	URL         func() string            // public URL of the ingress
	Certificate func() *x509.Certificate // server certificate; nil without TLS or if a proxy terminates it
	MaxBody     int64                    // bytes
	MaxAS2      int64                    // bytes of a signed, encrypted or compressed AS2 message; 0 means MaxBody
	Keys        func(ctx context.Context, organisation string) ([]api.SheetKey, error)
}
