// Package partners manages the configuration of organisations and partners: identifiers, credentials and policies.
//
// [Reader] parses YAML into specs and reports every error with its line. [Store.Apply] writes specs to the database
// and creates a revision for each changed partner. [Store.Export] writes YAML that can be applied again without
// change. [Directory] is the lock-free snapshot used on the receive path.
//
// The package owns the tables configuration, organisation, partner, partner_revision, partner_identifier and
// partner_token. Callers write audit entries in the transaction that they pass in.
package partners

import (
	"time"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/doc/guideset"
	"github.com/edigw/edigw/internal/doc/roles"
)

// Partner is a configured sender. It is immutable: applying a change creates a new value with the next revision.
type Partner struct {
	ID           string // short name, [a-z0-9][a-z0-9._-]{0,39}; partner_id in every table
	Name         string
	Active       bool
	Testing      bool      // it is in StageTesting
	TestedFrom   time.Time // when its testing stage began; zero unless LiveSince is set
	LiveSince    time.Time // when its testing stage ended; zero if it has not, or if it had none
	Revision     int32     // incremented by each change; messages rejected under an older revision can be validated again
	Connected    time.Time // date on which the partner was created, UTC
	Organisation string    // the organisation that receives its plain HTTP deliveries
	Identifiers  []Identifier
	SpeaksFor    []string // partners whose interchanges it may deliver, as a VAN does
	OpenFor      []string // the active partners in SpeaksFor that are this company in other organisations; its pause spares them
	Predecessors []string // its organisation's former owners of its identifiers; duplicate detection includes their documents

	PaymentChecksOff   bool      // its organisation has payment_checks: off
	PaymentChecksSince time.Time // when they were last switched on; zero if they are off or have never been off

	FormerOrganisations []string // the organisations that it has left, the latest first
	Types               []string // message types accepted: INVOIC, DESADV, …
	Share               int      // percentage of a process's capacity that it may use, 1 to 100; 0 means DefaultShare
	Rate                Rate     // delivery rate limit per process
	Policy              Policy
	Retention           Retention      // the periods in force; a reduction takes effect after its grace period
	KnownSince          time.Time      // keys older than this may have been purged under an earlier, shorter dedup_window
	Credentials         string         // the credentials required on plain HTTP, such as AnyCredential
	Certificates        []*Certificate // ordered by label; see CertificatesFor and Recognises
	AS2                 AS2
	AS4                 *AS4 // nil if AS4 is not used
	Send                Sending

	Routing *RouteSpec // nil if it has no route section; see Route
	Via     *Partner   // the hub in route.via, or nil

	// SendingHubs has the sorted IDs of the hubs that are sent documents and speak for the partner. Only a Directory sets it.
	SendingHubs []string
}

// The credentials that a partner must present on plain HTTP.
const (
	AnyCredential    = "any"         // a token or a TLSClient certificate
	TokenAlone       = "token"       // certificates are ignored
	CertificateAlone = "certificate" // tokens are rejected
	BothCredentials  = "both"        // a token and a certificate of the same partner
)

// DefaultShare is the default Share. It leaves half of each process's capacity for other partners.
const DefaultShare = 50

// Identifier is an interchange address of a partner or organisation. An empty Qualifier matches only an address sent
// without one.
type Identifier struct {
	Qualifier string `yaml:"qualifier" json:"qualifier"` // 0007, ISA05
	ID        string `yaml:"id" json:"id"`               // 0004, ISA06; case-sensitive, without trailing spaces
}

// Policy holds the settings that determine the outcome of a delivery; see docs/reference/outcomes.md.
type Policy struct {
	Processing             Processing        // by message type: inline or deferred
	Acceptance             string            // "interchange" or "message"
	OnDrift                string            // "reject" or "hold"
	OnDead                 string            // "hold" or "refuse"; see HoldsDead
	DriftAcknowledgement   string            // "none" or "reject"
	FourEyes               string            // "invoices" or "off": which decisions need dual approval
	ReceiptAction          edi.Action        // 7 or 8
	AcceptsUCI8            bool              // accepts_uci8
	Absorb                 []string          // drift classes: formatting, envelope
	Attempts               int               // maximum number of attempts if a handler fails; the default is 5
	ControlReference       string            // "unique", "unique_per_day" or "unreliable"
	MessageReference       string            // "unique" or "unreliable"
	TransportID            string            // "unique" or "unreliable"
	ReuseAfter             time.Duration     // 0 means off
	KeyIncludesApplication bool              // UNB 0026 is part of the key
	OnKnownDocument        map[string]string // maps a document class to "hold" or "note"
	Checks                 Checks            // the effect of each document finding
	Roles                  *roles.Set        // documents: the roles of qualifiers
	Guides                 *guideset.Set     // nil if the partner has none
	OptIn                  []string          // documents.opt_in: the optional classes that are mapped; Partner.Types includes their types
	RequireOrder           bool              // documents.require_order
	Form                   string            // functional_acknowledgement: "997", "999", or "" to choose by group version
	TA1                    string            // ta1: "always", "never", or "" to send a TA1 only on request or when the envelope is rejected
	CONTRL                 string            // contrl: "requested" (in UNB 0031), "never", or "" to answer every interchange
	Acknowledge            string            // acknowledge_by: "response", "webhook", "folder", "as2", "as4" or "none"
	Advise                 string            // advise_by: channel for APERAK and 824, as for Acknowledge; "", "response" and "none" disable them
	AdviseFindings         bool              // advise_findings
	AcknowledgeURL         string            // for "webhook"
	AcknowledgeSecret      string            // name of the signing secret; empty means unsigned
	HandOver               string            // hand_over: export of posted documents, "none" or "folder"
	PriceTolerance         Percent           // how far an invoiced price may exceed the ordered price
	QuantityTolerance      Percent           // how far an invoiced quantity may exceed the ordered or despatched quantity
	AmountTolerance        int               // how far an invoice may exceed the ordered value, in units of its currency
	Silence                Silence           // time without a delivery after which the partner is reported as silent
	Reading                edi.Tolerance     // reading: how strictly payloads are parsed
	Previous               *KeySettings      // earlier key settings, kept for the duration of dedup_window
}

// AnswersInResponse reports whether functional acknowledgements are returned in the response to a delivery or to its
// retry.
func (p *Policy) AnswersInResponse() bool {
	return p.Acknowledge == "" || p.Acknowledge == "response"
}

// HoldsDead reports whether a message that becomes a dead letter is acknowledged positively and left for an operator
// to resolve. This is always the case if any processing is deferred, because the acknowledgement precedes processing.
func (p *Policy) HoldsDead() bool { return p.OnDead != "refuse" || p.Processing.Any() }

// KeySettings holds the settings that determine an interchange key.
type KeySettings struct {
	ControlReference       string       `json:"control_reference"`
	KeyIncludesApplication bool         `json:"key_includes_application"`
	Until                  time.Time    `json:"until"` // keys built with these settings are looked up until this time
	Before                 *KeySettings `json:"-"`     // the preceding settings, if keys built with them may still exist
}

// Retention holds a partner's retention periods, in whole days.
type Retention struct {
	DedupWindow, RetryWindow, Payloads, Acknowledgements, Quarantine, Deliveries time.Duration
	Invoices, Despatches, OtherDocuments                                         time.Duration // 0 means forever
	LegalHold                                                                    bool

	Originals time.Duration `json:",omitempty"` // 0 if it is not set; see OriginalsPeriod
	// Records applies to the records that outlast messages and documents, such as audit entries. 0 means forever.
	Records time.Duration `json:",omitempty"`
	// AtMost is the age at which all data is deleted. The other periods are already cut to it. 0 means no limit.
	AtMost time.Duration `json:",omitempty"`
}

// OriginalsPeriod returns how long archived originals are kept.
func (r Retention) OriginalsPeriod() time.Duration {
	if r.Originals == 0 {
		return defaultOriginals.Duration()
	}
	return r.Originals
}

// Document returns the retention period of a document class. Zero means forever.
func (r Retention) Document(class string) time.Duration {
	switch class {
	case msgtype.Invoice:
		return r.Invoices
	case msgtype.Despatch:
		return r.Despatches
	}
	return r.OtherDocuments
}
