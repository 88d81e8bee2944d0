package gateway

import (
	"encoding/hex"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/inbound/doccheck"
	"github.com/edigw/edigw/partners"
)

// ImportRow is one row of a key file, which lists the messages and documents that a previous gateway has processed. It
// has a value for each column in ImportColumns; unused values are empty.
type ImportRow struct {
	Partner string `json:"partner,omitempty"` // ID of the partner that owns the key
	Kind    string `json:"kind,omitempty"`    // interchange, transport or document

	// MessageID is an interchange or transport key in edigw's own notation.
	MessageID string `json:"message_id,omitempty"`

	// The envelope (UNB or ISA) of an interchange.
	Syntax             string `json:"syntax,omitempty"` // edifact, x12
	Sender             string `json:"sender,omitempty"`
	SenderQualifier    string `json:"sender_qualifier,omitempty"`
	Recipient          string `json:"recipient,omitempty"`
	RecipientQualifier string `json:"recipient_qualifier,omitempty"`
	Reference          string `json:"reference,omitempty"`   // 0020, ISA13
	Application        string `json:"application,omitempty"` // 0026

	// The parts of a transport key.
	Transport string `json:"transport,omitempty"` // as2, as4, http
	To        string `json:"to,omitempty"`        // AS2-To, the receiving AS4 party ID, or the organisation
	ID        string `json:"id,omitempty"`

	// A business document.
	Class        string `json:"class,omitempty"` // invoice, despatch, generic
	Type         string `json:"type,omitempty"`  // UNCL 1001
	Number       string `json:"number,omitempty"`
	Issuer       string `json:"issuer,omitempty"`
	IssuerScheme string `json:"issuer_scheme,omitempty"`

	Date          string `json:"date,omitempty"`           // interchange date or document date
	Test          string `json:"test,omitempty"`           // test indicator of the interchange or document
	PayloadSHA256 string `json:"payload_sha256,omitempty"` // digest of the interchange or transport payload
	ReceivedAt    string `json:"received_at,omitempty"`

	// Unread is the reason why the line could not be parsed. If it is set, the row is reported as invalid.
	Unread string `json:"unread,omitempty"`
}

// ImportColumn describes a column of a key file.
type ImportColumn struct {
	Name  string
	Of    []string // row kinds that use the column; nil means all
	Value func(*ImportRow) *string
}

// The kinds of rows.
const (
	importInterchange = "interchange"
	importTransport   = "transport"
	importDocument    = "document"
)

// ImportColumns lists every column of a key file.
var ImportColumns = []ImportColumn{
	{"partner", nil, func(r *ImportRow) *string { return &r.Partner }},
	{"kind", nil, func(r *ImportRow) *string { return &r.Kind }},
	{"message_id", []string{importInterchange, importTransport}, func(r *ImportRow) *string { return &r.MessageID }},
	{"syntax", []string{importInterchange}, func(r *ImportRow) *string { return &r.Syntax }},
	{"sender", []string{importInterchange}, func(r *ImportRow) *string { return &r.Sender }},
	{"sender_qualifier", []string{importInterchange}, func(r *ImportRow) *string { return &r.SenderQualifier }},
	{"recipient", []string{importInterchange}, func(r *ImportRow) *string { return &r.Recipient }},
	{"recipient_qualifier", []string{importInterchange}, func(r *ImportRow) *string { return &r.RecipientQualifier }},
	{"reference", []string{importInterchange}, func(r *ImportRow) *string { return &r.Reference }},
	{"application", []string{importInterchange}, func(r *ImportRow) *string { return &r.Application }},
	{"transport", []string{importTransport}, func(r *ImportRow) *string { return &r.Transport }},
	{"to", []string{importTransport}, func(r *ImportRow) *string { return &r.To }},
	{"id", []string{importTransport}, func(r *ImportRow) *string { return &r.ID }},
	{"class", []string{importDocument}, func(r *ImportRow) *string { return &r.Class }},
	{"type", []string{importDocument}, func(r *ImportRow) *string { return &r.Type }},
	{"number", []string{importDocument}, func(r *ImportRow) *string { return &r.Number }},
	{"issuer", []string{importDocument}, func(r *ImportRow) *string { return &r.Issuer }},
	{"issuer_scheme", []string{importDocument}, func(r *ImportRow) *string { return &r.IssuerScheme }},
	{"date", []string{importInterchange, importDocument}, func(r *ImportRow) *string { return &r.Date }},
	{"test", []string{importInterchange, importDocument}, func(r *ImportRow) *string { return &r.Test }},
	{"payload_sha256", []string{importInterchange, importTransport}, func(r *ImportRow) *string { return &r.PayloadSHA256 }},
	{"received_at", nil, func(r *ImportRow) *string { return &r.ReceivedAt }},
}

// ImportFault describes why a row was not imported and how to fix it.
type ImportFault struct {
	Row    int64  `json:"row"`              // data row, counted from 1 after the header
	Column string `json:"column,omitempty"` // empty if the fault concerns the whole row
	Detail string `json:"detail"`
}

// importEntry is a parsed row: an inbox key, or the document keys of a document.
type importEntry struct {
	kind    dedup.Kind // 0 for a document
	key     dedup.Ref
	digest  *[32]byte
	guards  [][32]byte
	markers [][32]byte // see model.Former.MarkerKey and SpellingKey
	at      time.Time  // when it was received
	window  time.Duration
}

// rowReader validates and parses rows.
type rowReader struct {
	partner func(id string) *partners.Partner
	isOurs  func(organisation string, recipient edi.Party) bool
	now     time.Time
}

// errRow is a validation error in one column of a row.
type errRow struct{ column, text string }

func (e *errRow) Error() string { return e.column + ": " + e.text }

func rowFault(column, format string, args ...any) error {
	return &errRow{column, fmt.Sprintf(format, args...)}
}

// read parses row. The error is an *errRow.
func (x rowReader) read(row *ImportRow) (importEntry, error) {
	if row.Unread != "" {
		return importEntry{}, rowFault("", "%s", row.Unread)
	}
	if err := normaliseCells(row); err != nil {
		return importEntry{}, err
	}
	switch row.Kind {
	case importInterchange, importTransport, importDocument:
	case "":
		return importEntry{}, rowFault("kind", "is missing: expected \"interchange\", \"transport\" or \"document\"")
	default:
		return importEntry{}, rowFault("kind", "must be \"interchange\", \"transport\" or \"document\", not %q", row.Kind)
	}
	p := x.partner(row.Partner)
	if row.Partner == "" {
		return importEntry{}, rowFault("partner", "is missing: expected the ID of the partner that owns the key")
	}
	if p == nil {
		return importEntry{}, rowFault("partner", "unknown partner %q: create it with `edigw partners apply`, or correct the ID", row.Partner)
	}
	for _, c := range ImportColumns {
		if c.Of != nil && !slices.Contains(c.Of, row.Kind) && *c.Value(row) != "" {
			return importEntry{}, rowFault(c.Name, "does not apply to kind %s: leave it empty", row.Kind)
		}
	}
	k := importEntry{at: x.now, window: p.Retention.DedupWindow}
	var err error
	if row.ReceivedAt != "" {
		if k.at, err = parseTimeCell("received_at", row.ReceivedAt); err != nil {
			return importEntry{}, err
		}
		k.at = k.at.UTC()
		if k.at.After(x.now.Add(24 * time.Hour)) {
			return importEntry{}, rowFault("received_at", "%s is in the future", row.ReceivedAt)
		}
		if k.at.After(x.now) { // today in a time zone ahead of UTC
			k.at = x.now
		}
	}
	if row.PayloadSHA256 != "" {
		b, err := hex.DecodeString(row.PayloadSHA256)
		if err != nil || len(b) != 32 {
			return importEntry{}, rowFault("payload_sha256", "must be a SHA-256 digest of 64 hex digits")
		}
		k.digest = (*[32]byte)(b)
	}
	switch row.Kind {
	case importInterchange:
		err = k.interchange(row, p, x.checkEnvelope)
	case importTransport:
		err = k.transport(row, p)
	default:
		err = k.document(row, p)
	}
	return k, err
}

// interchange builds the interchange key according to the partner's settings.
func (k *importEntry) interchange(row *ImportRow, p *partners.Partner, check envelopeCheck) error {
	k.kind = dedup.Interchange
	if row.MessageID != "" {
		for _, c := range ImportColumns {
			if *c.Value(row) != "" && len(c.Of) > 0 && !slices.Contains([]string{"message_id", "payload_sha256"}, c.Name) {
				return rowFault(c.Name, "conflicts with message_id: leave one of them empty")
			}
		}
		return k.interchangeKey(row.MessageID, p, check)
	}
	qualifier := strings.ToUpper // codes are upper case, unless the partner is configured otherwise
	if slices.Contains(p.Identifiers, partners.Identifier{Qualifier: row.SenderQualifier, ID: row.Sender}) &&
		row.SenderQualifier != qualifier(row.SenderQualifier) {
		qualifier = func(s string) string { return s }
	}
	ic := edi.Interchange{Syntax: row.Syntax, Sender: edi.Party{ID: row.Sender, Qualifier: qualifier(row.SenderQualifier)},
		Recipient:        edi.Party{ID: row.Recipient, Qualifier: qualifier(row.RecipientQualifier)},
		ControlReference: row.Reference, ApplicationReference: row.Application}
	var err error
	if ic.Test, err = isTest(row.Test); err != nil {
		return err
	}
	if row.Date != "" {
		if ic.Date, err = dayOf(row.Date); err != nil {
			return err
		}
	}
	for _, needed := range []struct{ column, value, what string }{
		{"syntax", row.Syntax, "edifact or x12"}, {"sender", row.Sender, "UNB 0004 or ISA06"},
		{"recipient", row.Recipient, "UNB 0010 or ISA08"}, {"reference", row.Reference, "UNB 0020 or ISA13"},
	} {
		if needed.value == "" {
			return rowFault(needed.column, "is missing: expected %s; alternatively, give the whole key in message_id", needed.what)
		}
	}
	switch row.Syntax {
	case "x12":
		// Spreadsheets remove the leading zeros of ISA05, ISA07 and ISA13.
		ic.ControlReference = padded(ic.ControlReference, 9)
		ic.Sender.Qualifier, ic.Recipient.Qualifier = padded(ic.Sender.Qualifier, 2), padded(ic.Recipient.Qualifier, 2)
		if len(ic.ControlReference) != 9 || !digits(ic.ControlReference) {
			return rowFault("reference", "ISA13 must have nine digits, not %q", row.Reference)
		}
	case "edifact":
	default:
		return rowFault("syntax", "must be \"edifact\" or \"x12\", not %q", row.Syntax)
	}
	if err := check(p, &ic, "sender", "recipient"); err != nil {
		return err
	}
	s := keyShape(p.Policy)
	if s.ControlReference == "unique_per_day" && ic.Date == "" {
		return rowFault("date", "is missing: the partner's control_reference setting is \"unique_per_day\", so the interchange date is part of the key")
	}
	if s.ControlReference == "unreliable" {
		if k.digest == nil {
			return rowFault("payload_sha256", "is missing: the partner's control_reference setting is \"unreliable\", so the digest is the key")
		}
		ic.PayloadSHA256 = *k.digest
	}
	k.key = dedup.Ref{Partner: p.ID, ID: dedup.InterchangeKey(&ic, s)}
	return nil
}

type envelopeCheck func(p *partners.Partner, ic *edi.Interchange, senderColumn, recipientColumn string) error

// checkEnvelope rejects addresses that no interchange accepted from the partner can have.
func (x rowReader) checkEnvelope(p *partners.Partner, ic *edi.Interchange, senderColumn, recipientColumn string) error {
	if !slices.Contains(p.Identifiers, partners.Identifier{Qualifier: ic.Sender.Qualifier, ID: ic.Sender.ID}) {
		return rowFault(senderColumn, "%s is not an identifier of partner %s, so the key would never match: "+
			"add the identifier to the partner, or correct the row", address(ic.Sender), p.ID)
	}
	if x.isOurs != nil && !x.isOurs(p.Organisation, ic.Recipient) {
		return rowFault(recipientColumn, "%s is not an identifier of organisation %s, so the key would never match: "+
			"add the identifier to the organisation, or correct the row", address(ic.Recipient), p.Organisation)
	}
	return nil
}

// transport builds the key of a transport message ID.
func (k *importEntry) transport(row *ImportRow, p *partners.Partner) error {
	k.kind = dedup.Transport
	if row.MessageID != "" {
		if row.Transport+row.To+row.ID != "" {
			return rowFault("message_id", "conflicts with the columns transport, to and id: use either this column or those three")
		}
		return k.transportKey(row.MessageID, p)
	}
	if !slices.Contains(importTransports, row.Transport) {
		return rowFault("transport", "must be \"as2\", \"as4\" or \"http\", not %q; alternatively, give message_id", row.Transport)
	}
	id := row.ID
	if row.Transport != "http" { // keys omit the angle brackets of an RFC 5322 msg-id
		id = strings.TrimSuffix(strings.TrimPrefix(id, "<"), ">")
	}
	if id == "" {
		return rowFault("id", "is missing: expected the Message-ID, eb:MessageId or Idempotency-Key")
	}
	to := row.To
	if row.Transport == "http" {
		if to != "" && !strings.EqualFold(to, p.Organisation) {
			return rowFault("to", "must be empty or %s, the organisation of partner %s, not %q", p.Organisation, p.ID, to)
		}
		to = p.Organisation
	}
	if to == "" {
		return rowFault("to", "is missing: expected the AS2-To name or the receiving AS4 party ID")
	}
	k.key = dedup.Ref{Partner: p.ID, ID: dedup.TransportKey(row.Transport, to, id)}
	return nil
}

var importTransports = []string{"as2", "as4", "http"}

// document builds the document keys of a document: one if the row names the issuer, otherwise one for each form in
// which a document can identify the partner.
func (k *importEntry) document(row *ImportRow, p *partners.Partner) error {
	f := model.Former{Class: row.Class, TypeCode: row.Type, Number: row.Number}
	if !slices.Contains(msgtype.ClassNames(), row.Class) {
		return rowFault("class", "must be one of %s, not %q", strings.Join(msgtype.ClassNames(), ", "), row.Class)
	}
	if row.Number == "" {
		return rowFault("number", "is missing: expected BGM 1004, BIG02 or BSN02")
	}
	var err error
	if f.TypeCode, err = typeCodeOf(row.Class, row.Type); err != nil {
		return err
	}
	if f.Test, err = isTest(row.Test); err != nil {
		return err
	}
	year, err := yearOf(row.Date)
	if err != nil {
		return err
	}
	f.IssueDate = year + "-"
	switch strings.ToUpper(row.IssuerScheme) { // a spreadsheet drops leading zeros, from the code and from the identifier
	case "0088", "88", "GLN":
		row.Issuer, row.IssuerScheme = padded(row.Issuer, 13), "0088"
	case "0060", "60", "DUNS", "D-U-N-S":
		row.Issuer, row.IssuerScheme = padded(row.Issuer, 9), "0060"
	}
	issuers := []model.Identifier{{Value: row.Issuer, Scheme: row.IssuerScheme}}
	switch {
	case row.Issuer != "":
	case row.IssuerScheme != "":
		return rowFault("issuer", "is required with issuer_scheme; omit both to import the number for any identifier of the partner")
	case len(p.Identifiers) == 0:
		return rowFault("issuer", "is required, because partner %s has no identifiers", p.ID)
	default:
		issuers = nil
		for _, id := range p.Identifiers {
			issuers = append(issuers, model.IssuerForms(id.Qualifier, id.ID)...)
		}
	}
	if k.markers = [][32]byte{f.MarkerKey()}; row.Issuer == "" {
		issuers = append(issuers, model.Identifier{}) // any issuer; the other forms serve the previous release
	} else {
		f.Issuer = issuers[0]
		k.markers = append(k.markers, f.SpellingKey())
	}
	k.markers = append(k.markers, doccheck.ImportMarkers(f, row.Issuer)...)
	for _, f.Issuer = range issuers {
		k.guards = append(k.guards, f.GuardKey())
	}
	for _, issued := range readings(row.Date) { // 03/04/2026 has two, and a year none
		f.IssueDate = issued.Format(time.DateOnly)
		f.Issuer = model.Identifier{Value: row.Issuer, Scheme: row.IssuerScheme}
		k.guards = append(k.guards, doccheck.DatedKey(f))
	}
	return nil
}
