package partners

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/goccy/go-yaml/ast"
	"github.com/goccy/go-yaml/token"

	"github.com/edigw/edigw/edi/msgtype"
)

// shortName matches the ID of a partner or organisation, as used in keys, tables, URLs and metric labels.
var shortName = regexp.MustCompile(`^[a-z0-9][a-z0-9._-]{0,39}$`)

// messageType is UNH 0065, ST01 or the type of an XML document.
var messageType = regexp.MustCompile(`^([A-Z0-9]{1,6}|` + strings.Join(xmlTypes, "|") + `)$`)

func (d *document) organisation(body ast.Node) *OrganisationSpec {
	s := &OrganisationSpec{}
	var classes []classText
	before := len(d.faults)
	seen := d.mapping(body, "",
		field{"kind", func(ast.Node, string) {}}, // read already
		field{"id", d.shortName(&s.ID)},
		field{"name", d.text(&s.Name, 200)},
		field{"identifiers", d.identifiers(&s.Identifiers)},
		field{"vat_id", d.vatID(&s.VATID)},
		field{"street", d.text(&s.Street, 200)},
		field{"postcode", d.text(&s.Postcode, 20)},
		field{"city", d.text(&s.City, 200)},
		field{"country", d.country(&s.Country)},
		field{"as2", d.organisationAS2(&s.AS2)},
		field{"four_eyes", d.oneOf(&s.FourEyes, "invoices", "off")},
		field{paymentChecksKey, d.oneOf(&s.PaymentChecks, "on", "off")},
		field{"approval_limits", d.list(&s.ApprovalLimits, approvalLimit, "an amount with its currency, like 10000 EUR")},
		field{"legal_entities", d.legalEntities(&s.LegalEntities)},
		field{"retention", d.everybodysRetention(&s.Retention, &classes)},
		field{"retention_classes", d.retentionClasses(&s.RetentionClasses, &classes)},
	)
	d.require(body, seen, "id", "expected the organisation's ID, like `id: north`")
	if s.Name == "" {
		s.Name = s.ID
	}
	if len(d.faults) == before {
		d.judgeClasses(s, classes)
	}
	s.normalise()
	return s
}

func (d *document) partner(body ast.Node) *PartnerSpec {
	spec := d.preset(body)
	s := &spec
	windows, deferred, as4, overAS2 := map[string]*token.Token{}, map[string]*token.Token{}, map[string]*token.Token{}, map[string]*token.Token{}
	purposes := map[string]place{}
	seen := d.mapping(body, "",
		field{"kind", func(ast.Node, string) {}}, // read already
		field{"id", d.shortName(&s.ID)},
		field{"name", d.text(&s.Name, 200)},
		field{"preset", func(ast.Node, string) {}}, // read already
		field{"state", d.oneOf(&s.State, "active", "paused")},
		field{"stage", d.oneOf(&s.Stage, StageTesting, StageLive)},
		field{"agreed_types", d.agreedTypes(&s.AgreedTypes)},
		field{"organisation", d.shortName(&s.Organisation)},
		field{"identifiers", d.identifiers(&s.Identifiers)},
		field{"speaks_for", d.list(&s.SpeaksFor, shortName, "a partner ID")},
		field{"types", d.types(&s.Types)},
		field{"share", d.number(&s.Share, 1, 100)},
		field{"rate", d.rate(&s.Rate)},
		field{"processing", d.processing(&s.Processing, deferred)},
		field{"acceptance", d.oneOf(&s.Acceptance, "interchange", "message")},
		field{"on_drift", d.oneOf(&s.OnDrift, "reject", "hold")},
		field{"on_dead", d.oneOf(&s.OnDead, "hold", "refuse")},
		field{"drift_acknowledgement", d.oneOf(&s.DriftAcknowledgement, "none", "reject")},
		field{"four_eyes", d.oneOf(&s.FourEyes, "invoices", "off")},
		field{"receipt_action", d.number(&s.ReceiptAction, 7, 8)},
		field{"accepts_uci8", d.boolean(&s.AcceptsUCI8)},
		field{"absorb", d.list(&s.Absorb, regexp.MustCompile(`^(formatting|envelope)$`), "formatting or envelope")},
		field{"attempts", d.number(&s.Attempts, 1, 100)},
		field{"control_reference", d.oneOf(&s.ControlReference, "unique", "unique_per_day", "unreliable")},
		field{"message_reference", d.oneOf(&s.MessageReference, "unique", "unreliable")},
		field{"transport_id", d.oneOf(&s.TransportID, "unique", "unreliable")},
		field{"reuse_after", d.days(&s.Retention.ReuseAfter, true)},
		field{"key_includes_application", d.boolean(&s.KeyIncludesApplication)},
		field{"known_document", d.knownDocument(&s.KnownDocument)},
		field{"checks", d.checks(&s.Checks)},
		field{"price_tolerance", d.percent(&s.PriceTolerance)},
		field{"quantity_tolerance", d.percent(&s.QuantityTolerance)},
		field{"amount_tolerance", d.number(&s.AmountTolerance, 0, 1_000_000)},
		field{"documents", d.documents(&s.Documents)},
		field{"guides", d.guides(&s.Guides)},
		field{"functional_acknowledgement", d.oneOf(&s.FunctionalAcknowledgement, byVersion, "997", "999")},
		field{"ta1", d.oneOf(&s.TA1, requested, always, "never")},
		field{"contrl", d.oneOf(&s.CONTRL, requested, always, "never")},
		field{"acknowledge_by", d.acknowledgeBy(&s.AcknowledgeBy)},
		field{"acknowledge_url", d.text(&s.AcknowledgeURL, 2000)},
		field{"acknowledge_secret", d.shortName(&s.AcknowledgeSecret)},
		field{"advise_by", d.oneOf(&s.AdviseBy, asAcknowledged, "webhook", "folder", "as2", "as4", "none")},
		field{"advise_findings", d.boolean(&s.AdviseFindings)},
		field{"hand_over", d.oneOf(&s.HandOver, "none", "folder")},
		field{"silence", d.silence(&s.Silence)},
		field{"reading", d.reading(&s.Reading)},
		field{"retention", d.retention(&s.Retention, windows)},
		field{"legal_hold_reason", d.text(&s.LegalHoldReason, 500)},
		field{"certificates", d.certificates(&s.Certificates, purposes)},
		field{"http", d.http(&s.HTTP)},
		field{"as2", d.as2(&s.AS2, overAS2)},
		field{"as4", d.as4(&s.AS4, as4)},
		field{"send", d.send(&s.Send)},
		field{"route", d.route(&s.Route)},
	)
	d.require(body, seen, "id", "expected the partner's ID, like `id: acme`")
	d.require(body, seen, "organisation", "expected the ID of the organisation that this partner sends to")
	if outer, inner := seen["reuse_after"], windows["reuse_after"]; outer != nil && inner != nil {
		d.fault(inner, "retention.reuse_after", "is set twice; reuse_after is also on line %d", d.before+outer.Position.Line)
	} else if outer != nil {
		windows["reuse_after"] = outer
	}
	if s.Retention.Own == nil {
		s.Retention.Own = []string{}
	}
	if !slices.ContainsFunc(d.faults, func(f Fault) bool {
		return f.Key == "reuse_after" || strings.HasPrefix(f.Key, "retention.")
	}) {
		d.windows(s.Retention, windows)
	}
	d.processed(s, deferred)
	d.checkAgreedTypes(s, seen["agreed_types"])
	d.acknowledged(s, seen)
	d.overAS2(&s.AS2, overAS2)
	d.agreedOnAS4(&s.AS4, seen["as4"], as4)
	d.checkChannel(s, seen["send"])
	d.checkRoute(s, seen)
	d.longEnough(s, purposes)
	if slices.Contains(s.SpeaksFor, s.ID) && s.ID != "" {
		d.fault(seen["speaks_for"], "speaks_for", "must not list the partner itself, which can always deliver its own interchanges")
	}
	if s.Name == "" {
		s.Name = s.ID
	}
	s.normalise()
	return s
}

func (d *document) require(body ast.Node, seen map[string]*token.Token, key, what string) {
	if seen[key] == nil {
		d.fault(entriesOf(body)[0].Key.GetToken(), key, "is missing: %s", what)
	}
}

func (d *document) shortName(into *string) func(ast.Node, string) {
	return func(n ast.Node, path string) {
		s, ok := d.scalar(n, path)
		if ok && !shortName.MatchString(s) {
			d.fault(n.GetToken(), path, "must be 1 to 40 characters from a-z, 0-9, dot, hyphen and underscore, "+
				"starting with a letter or digit, not %q", s)
		}
		*into = s
	}
}

func (d *document) text(into *string, longest int) func(ast.Node, string) {
	return func(n ast.Node, path string) {
		s, ok := d.scalar(n, path)
		if !ok {
			return
		}
		if i := strings.IndexFunc(s, func(r rune) bool { return !unicode.IsGraphic(r) }); i >= 0 {
			r, _ := utf8.DecodeRuneInString(s[i:])
			d.fault(n.GetToken(), path, "contains the non-printable character %U: remove it", r)
		} else if s == "" || utf8.RuneCountInString(s) > longest {
			d.fault(n.GetToken(), path, "must be 1 to %d printable characters on one line", longest)
		}
		*into = s
	}
}

// printable reports whether s has only printable characters. This also excludes NUL and invalid UTF-8, which
// PostgreSQL's text type cannot store.
func printable(s string) bool {
	return utf8.ValidString(s) && !strings.ContainsFunc(s, func(r rune) bool { return !unicode.IsPrint(r) })
}

func (d *document) oneOf(into *string, allowed ...string) func(ast.Node, string) {
	return func(n ast.Node, path string) {
		s, ok := d.scalar(n, path)
		if i := slices.IndexFunc(allowed, func(a string) bool { return strings.EqualFold(a, s) }); i >= 0 {
			s = allowed[i]
		} else if ok {
			d.fault(n.GetToken(), path, "must be %s, not %q", or(allowed), s)
		}
		*into = s
	}
}

func or(allowed []string) string {
	last := len(allowed) - 1
	return strings.Join(allowed[:last], ", ") + " or " + allowed[last]
}

func (d *document) boolean(into *bool) func(ast.Node, string) {
	return func(n ast.Node, path string) {
		s, ok := d.scalar(n, path)
		word := strings.ToLower(s)
		if ok && word != "true" && word != "false" {
			d.fault(n.GetToken(), path, "must be true or false, not %q", s)
		}
		*into = word == "true"
	}
}

func (d *document) number(into *int, least, most int) func(ast.Node, string) {
	return func(n ast.Node, path string) {
		s, ok := d.scalar(n, path)
		v, err := strconv.Atoi(s)
		if ok && (err != nil || v < least || v > most) {
			between := "to"
			if most-least == 1 {
				between = "or"
			}
			d.fault(n.GetToken(), path, "must be a number (%d %s %d), not %q", least, between, most, s)
		}
		*into = v
	}
}

func (d *document) days(into *Days, off bool) func(ast.Node, string) {
	return func(n ast.Node, path string) {
		s, ok := d.scalar(n, path)
		if !ok {
			return
		}
		if err := into.UnmarshalText([]byte(s)); err != nil || (s == "off" && !off) {
			allowed := "a period from 1d to 36500d, like 30d or 11y"
			if off {
				allowed += ", or off"
			}
			d.fault(n.GetToken(), path, "must be %s, not %q", allowed, s)
		}
	}
}

// list reads a list of values that match allowed, and rejects duplicates.
func (d *document) list(into *[]string, allowed *regexp.Regexp, what string) func(ast.Node, string) {
	return func(n ast.Node, path string) {
		*into = nil
		d.sequence(n, path, maxItems, func(item ast.Node, path string) {
			s, ok := d.scalar(item, path)
			switch {
			case !ok:
			case !allowed.MatchString(s):
				d.fault(item.GetToken(), path, "must be %s, not %q", what, s)
			case slices.Contains(*into, s):
				d.fault(item.GetToken(), path, "%s is listed twice", s)
			default:
				*into = append(*into, s)
			}
		})
	}
}

func (d *document) types(into *[]string) func(ast.Node, string) {
	read := d.list(into, messageType, "an upper-case message type like INVOIC or 810, or one of "+strings.Join(xmlTypes, ", "))
	return func(n ast.Node, path string) {
		before := len(d.faults)
		read(n, path)
		if len(*into) == 0 && len(d.faults) == before {
			d.fault(n.GetToken(), path, "must list at least one type; to reject all messages, set `state: paused`")
		}
	}
}

// identifiers reads interchange addresses.
//
// QUIRK: ISA06 is padded to 15 characters, and some users copy the padding into their configuration. Trailing spaces
// are trimmed, as they are in received interchanges.
func (d *document) identifiers(into *[]Identifier) func(ast.Node, string) {
	return func(n ast.Node, path string) {
		d.sequence(n, path, maxItems, func(item ast.Node, path string) {
			var id Identifier
			before := len(d.faults)
			d.mapping(item, path,
				field{"qualifier", d.code(&id.Qualifier, 4)},
				field{"id", d.code(&id.ID, 35)},
			)
			switch id.ID = strings.TrimRight(id.ID, " "); {
			case len(d.faults) > before:
			case id.ID == "":
				d.fault(item.GetToken(), join(path, "id"), "is missing: expected the interchange address, like `id: \"5412345000013\"`")
			case slices.Contains(*into, id):
				d.fault(item.GetToken(), path, "%s is listed twice", id)
			default:
				*into = append(*into, id)
			}
		})
	}
}

// code reads an element of an envelope: 0004 is an..35, 0007 an..4.
func (d *document) code(into *string, longest int) func(ast.Node, string) {
	return func(n ast.Node, path string) {
		s, ok := d.scalar(n, path)
		if ok && (utf8.RuneCountInString(strings.TrimRight(s, " ")) > longest || !printable(s)) {
			d.fault(n.GetToken(), path, "must be at most %d printable characters, not %+q", longest, s)
		}
		*into = strings.TrimRight(s, " ")
	}
}

// String returns "qualifier:id", or only the ID if there is no qualifier.
func (id Identifier) String() string {
	if id.Qualifier == "" {
		return id.ID
	}
	return id.Qualifier + ":" + id.ID
}

func (d *document) knownDocument(into *KnownDocument) func(ast.Node, string) {
	return func(n ast.Node, path string) {
		var fields []field
		for _, class := range msgtype.ClassNames() {
			if action := into.byClass()[class]; action != nil {
				fields = append(fields, field{class, d.oneOf(action, msgtype.Hold, msgtype.Note)})
			}
		}
		d.mapping(n, path, fields...)
	}
}

// retention reads a partner's retention section and records the position of each key.
func (d *document) retention(r *RetentionSpec, at map[string]*token.Token) func(ast.Node, string) {
	return func(n ast.Node, path string) {
		var documents map[string]*token.Token
		seen := d.mapping(n, path,
			field{"class", d.retentionClassName(&r.Class)},
			field{"grace", d.grace(&r.Grace)},
			field{"dedup_window", d.days(&r.DedupWindow, false)},
			field{"retry_window", d.days(&r.RetryWindow, false)},
			field{"reuse_after", d.days(&r.ReuseAfter, true)},
			field{"payloads", d.days(&r.Payloads, false)},
			field{"acknowledgements", d.days(&r.Acknowledgements, false)},
			field{"quarantine", d.days(&r.Quarantine, false)},
			field{"deliveries", d.days(&r.Deliveries, false)},
			field{"originals", d.days(&r.Originals, false)},
			field{"records", d.days(&r.Records, true)},
			field{limitKey, d.limit(&r.AtMost)},
			field{"documents", func(n ast.Node, path string) {
				documents = d.mapping(n, path,
					field{"invoice", d.days(&r.Documents.Invoice, true)},
					field{"despatch", d.days(&r.Documents.Despatch, true)},
					field{"other", d.days(&r.Documents.Other, true)},
				)
			}},
			field{"legal_hold", d.boolean(&r.LegalHold)},
		)
		maps.Copy(at, seen)
		for _, key := range classWindows {
			word, nested := strings.CutPrefix(key, "documents.")
			if nested && documents[word] != nil || !nested && seen[key] != nil {
				r.Own = append(r.Own, key)
			}
		}
	}
}

// windows reports conflicts between two periods that the document sets explicitly. Inherited and default periods are
// not known until the configuration is applied, and are checked then.
func (d *document) windows(r RetentionSpec, at map[string]*token.Token) {
	for _, rule := range r.broken() {
		place := at[rule.key]
		if place == nil || at[rule.other] == nil {
			continue
		}
		d.fault(place, "retention."+rule.key, "%s", rule.text)
	}
}

// contradiction is a conflict between two retention periods.
type contradiction struct{ key, other, text string }

// broken returns the conflicts among the periods of r.
func (r RetentionSpec) broken() (list []contradiction) {
	if r.RetryWindow > r.DedupWindow {
		list = append(list, contradiction{"retry_window", "dedup_window",
			fmt.Sprintf("%s is longer than dedup_window (%s): a late retry would be processed again", r.RetryWindow, r.DedupWindow)})
	}
	if r.RetryWindow > r.Acknowledgements {
		list = append(list, contradiction{"retry_window", "acknowledgements",
			fmt.Sprintf("%s is longer than acknowledgements (%s): a late retry would not get the original acknowledgement", r.RetryWindow, r.Acknowledgements)})
	}
	if r.ReuseAfter >= r.DedupWindow {
		list = append(list, contradiction{"reuse_after", "dedup_window",
			fmt.Sprintf("%s must be shorter than dedup_window (%s), because references are purged after that period anyway", r.ReuseAfter, r.DedupWindow)})
	}
	return list
}
