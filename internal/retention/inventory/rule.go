// Package inventory reports which data is stored about a partner, when it will be deleted, and why any of it has
// outlasted its retention period. [Catalogue] has a rule for every table.
// Package purge does the deleting.
package inventory

// Rule states how retention applies to a table, or to some of its rows. Exactly one of Kind, With and Exempt is set.
//
// In the SQL fragments, t is the table and $1 is the partner ID.
type Rule struct {
	Table string
	Owner string // the only package whose SQL may write the table, by its path in the module

	Kind   string   // the kind of data under which the rows are reported
	With   []string // the rows are deleted with rows of these tables, which are reported instead
	Exempt string   // why the table needs no period

	Partner   string // selects the partner's rows; by default, t.partner_id = $1
	NoPartner bool   // with With: only the parent row names the partner
	Where     string // selects the rows that the rule covers, if the table has several rules

	Period  Period
	Dated   string // the time at which a row's period starts; by default, the time in the UUIDv7 Key
	Created string // the time at which a row's data arrived; by default, Dated
	Count   string // the aggregate that counts items; by default, count(*)
	Key     string // the column after partner_id in an index, by which a large table is read in pages

	Monthly   bool   // the table is partitioned by purge_month
	Scheduled string // the stored date on which the purge will examine a row, if there is one

	Delays      []Delay // the conditions that keep an expired row; the first that matches is reported
	OpenWork    bool    // the rows are documents, which work outside the catalogue may also keep; see Reader.OpenWork
	IgnoresHold bool    // a legal hold on the partner does not keep the rows

	// Suspects is a cheap query for the partners whose rows Delays or OpenWork may be keeping, each with a time that is no
	// later than Dated. Reader.Overdue reads the rows of no other partner.
	Suspects string
}

// Period names the retention period of a rule. The zero value means that the rows are kept until a user removes them.
type Period struct {
	Settings []string // keys below the partner's retention setting; the longest applies
	Twice    bool     // dedup_window counts twice
	Days     int      // a fixed period, instead of Settings
	// OrRecords applies the period for lasting records instead of Days if it is shorter, except under a legal hold.
	OrRecords bool
}

// Delay is a condition under which the purge keeps an expired row.
type Delay struct{ Reason, When string }

func setting(keys ...string) Period { return Period{Settings: keys} }

// Kinds of data.
const (
	Payloads         = "payloads"
	Originals        = "originals"
	HubCopies        = "hub_copies" // the deliveries of which a hub has stored something
	Documents        = "documents"
	Deliveries       = "deliveries"
	Keys             = "keys"
	DocumentKeys     = "document_keys"
	DriftCopies      = "drift_copies"
	Acknowledgements = "acknowledgements"
	Events           = "events"
	OutboundContent  = "outbound_content"
	OutboundMessages = "outbound_messages"
	SourceRecords    = "source_records"
	Statistics       = "statistics"
	SupplierDigests  = "supplier_digests" // of suppliers, and of their bank accounts and payees
	PaymentRecords   = "payment_records"
	RecoveryRecords  = "recovery_records"
	AuditEntries     = "audit_entries"
	EarlierSettings  = "earlier_settings"
	LegalHolds       = "legal_holds"
	PurgeReports     = "purge_reports"
	ReceiptLines     = "receipt_log" // files in the data directory, so the catalogue has no rule for it
	Leftovers        = "leftovers"   // rows that should have been deleted with their parents
)

// Kinds lists the kinds of data in the order in which they are reported.
var Kinds = []string{
	Payloads, Originals, HubCopies, Documents, Deliveries, Keys, DocumentKeys, DriftCopies, Acknowledgements, Events,
	OutboundContent, OutboundMessages, SourceRecords, Statistics, SupplierDigests, PaymentRecords, RecoveryRecords,
	AuditEntries, EarlierSettings, LegalHolds, PurgeReports, ReceiptLines, Leftovers,
}
