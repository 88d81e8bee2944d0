package as4

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/beevik/etree"

	"github.com/edigw/edigw/as4/infoset"
)

// Limits on the values and properties of a header.
const (
	maxValue      = 1000 // characters
	maxProperties = 100
)

// messageUnit is the single message unit of eb:Messaging: a user message or a signal.
type messageUnit struct {
	user   *UserMessage
	signal *SignalMessage
	// named is the MessageId. It is set even for an invalid header, so that the error can refer to it.
	named string
	// from and to are the parties of a user message. They are set even for an invalid header, so that a known partner
	// gets its configured error style and a journal entry.
	from, to Party
}

// readHeader parses eb:Messaging. The result is never nil; with an error it holds whatever could be read.
func readHeader(messaging *etree.Element) (*messageUnit, error) {
	h := &messageUnit{}
	users, signals := infoset.Children(messaging, eb("UserMessage")), infoset.Children(messaging, eb("SignalMessage"))
	switch {
	case len(users)+len(signals) == 0:
		return h, faulty(InvalidHeader, "eb:Messaging contains neither a UserMessage nor a SignalMessage")
	case len(users)+len(signals) > 1:
		// Core §5.2.4 allows bundling a signal with a user message, but AS4 profile §2.1 does not.
		return h, faulty(ValueInconsistent, "eb:Messaging contains %d user messages and %d signals; send only one message or signal per envelope", len(users), len(signals))
	case len(users) == 1:
		h.named = idWithin(users[0])
		h.from, h.to = partiesWithin(users[0])
		u, err := readUserMessage(users[0])
		h.user = u
		return h, err
	}
	h.named = idWithin(signals[0])
	s, err := readSignal(signals[0])
	h.signal = s
	return h, err
}

// idWithin returns the MessageId of a message unit, or "" if it is missing or invalid.
func idWithin(unit *etree.Element) string {
	r := reader{}
	id := r.messageID(r.only(r.only(unit, "MessageInfo"), "MessageId"))
	if r.err != nil {
		return ""
	}
	return id
}

// partiesWithin returns the parties of a user message, as far as they can be read.
func partiesWithin(unit *etree.Element) (from, to Party) {
	r := reader{}
	parties := r.only(unit, "PartyInfo")
	name := func(side string) Party {
		id := r.only(r.only(parties, side), "PartyId")
		return Party{ID: r.value(id), Type: r.attribute(id, "type")}
	}
	if from, to = name("From"), name("To"); r.err != nil {
		return Party{}, Party{}
	}
	return from, to
}

// reader parses elements and keeps the first error.
type reader struct{ err *Error }

func (r *reader) fail(code, format string, args ...any) {
	if r.err == nil {
		r.err = faulty(code, format, args...)
	}
}

// done returns the first error, or nil.
func (r *reader) done() error {
	if r.err == nil {
		return nil
	}
	return r.err
}

// only returns the child with a name, and fails unless there is exactly one.
func (r *reader) only(of *etree.Element, name string) *etree.Element {
	if of == nil || r.err != nil {
		return nil
	}
	e, err := infoset.Only(of, eb(name))
	if err != nil {
		r.fail(InvalidHeader, "eb:%s has %d eb:%s elements; expected exactly one", of.Tag, len(infoset.Children(of, eb(name))), name)
	}
	return e
}

// optional is like only, but returns nil if there is none.
func (r *reader) optional(of *etree.Element, name string) *etree.Element {
	if of == nil || r.err != nil || len(infoset.Children(of, eb(name))) == 0 {
		return nil
	}
	return r.only(of, name)
}

// text returns an element's text without surrounding white space.
func (r *reader) text(e *etree.Element) string {
	if e == nil || r.err != nil {
		return ""
	}
	s, err := infoset.Text(e)
	if err != nil {
		r.fail(InvalidHeader, "eb:%s contains elements; expected text", e.Tag)
		return ""
	}
	return r.bounded("eb:"+e.Tag, strings.Trim(s, linearSpace))
}

func (r *reader) bounded(what, s string) string {
	if utf8.RuneCountInString(s) > maxValue {
		r.fail(InvalidHeader, "%s is longer than %d characters", what, maxValue)
		return ""
	}
	return s
}

// value is like text, but fails if the text is empty.
func (r *reader) value(e *etree.Element) string {
	s := r.text(e)
	if e != nil && s == "" {
		r.fail(InvalidHeader, "eb:%s is empty", e.Tag)
	}
	return s
}

// attribute returns an unqualified attribute, or "".
func (r *reader) attribute(e *etree.Element, name string) string {
	if e == nil || r.err != nil {
		return ""
	}
	s, _ := infoset.Attr(e, attribute(name))
	return r.bounded(name+" of eb:"+e.Tag, strings.Trim(s, linearSpace))
}

// known rejects unexpected ebMS elements, because the sender would rely on their being processed. Elements of other
// namespaces are extensions.
func (r *reader) known(of *etree.Element, names ...string) {
	if of == nil || r.err != nil {
		return
	}
next:
	for _, child := range of.ChildElements() {
		n := infoset.NameOf(child)
		if n.Space != nsEBMS {
			continue
		}
		for _, name := range names {
			if n.Local == name {
				continue next
			}
		}
		r.fail(InvalidHeader, "eb:%s is not allowed in eb:%s", n.Local, of.Tag)
		return
	}
}

// messageID parses a MessageId. It requires only one printable word, because senders use many forms other than the
// msg-id of RFC 2822 §3.6.4.
func (r *reader) messageID(e *etree.Element) string {
	id := r.value(e)
	if strings.ContainsFunc(id, func(c rune) bool { return unicode.IsSpace(c) || !unicode.IsPrint(c) }) {
		r.fail(InvalidHeader, "eb:%s contains white space or non-printable characters", e.Tag)
		return ""
	}
	return id
}

func (r *reader) messageInfo(of *etree.Element) (m MessageInfo) {
	info := r.only(of, "MessageInfo")
	r.known(info, "Timestamp", "MessageId", "RefToMessageId")
	m.MessageID = r.messageID(r.only(info, "MessageId"))
	m.Timestamp = r.timestamp(r.only(info, "Timestamp"))
	if ref := r.optional(info, "RefToMessageId"); ref != nil {
		m.RefToMessageID = r.messageID(ref)
	}
	return m
}

// timestamp parses an xs:dateTime. QUIRK: core §5.2.2.1 requires UTC with an optional Z, but senders also use other
// zones and excess precision.
func (r *reader) timestamp(e *etree.Element) time.Time {
	s := r.value(e)
	if r.err != nil {
		return time.Time{}
	}
	for _, layout := range []string{"2006-01-02T15:04:05Z07:00", "2006-01-02T15:04:05"} { // time.Parse also accepts fractional seconds
		if t, err := time.Parse(layout, s); err == nil {
			return t
		}
	}
	r.fail(InvalidHeader, "invalid eb:Timestamp %.40q; expected a time such as 2026-11-29T10:15:00.000Z", s)
	return time.Time{}
}

func (r *reader) party(of *etree.Element, name string) (p Party) {
	e := r.only(of, name)
	r.known(e, "PartyId", "Role")
	if e == nil || r.err != nil {
		return p
	}
	ids := infoset.Children(e, eb("PartyId"))
	switch {
	case len(ids) == 0:
		r.fail(InvalidHeader, "eb:%s has no eb:PartyId", name)
		return p
	case len(ids) > 1: // core allows several IDs for a party, but eDelivery only one
		r.fail(ValueInconsistent, "eb:%s has %d eb:PartyId elements; send exactly one", name, len(ids))
		return p
	}
	p.ID, p.Type = r.value(ids[0]), r.attribute(ids[0], "type")
	p.Role = r.value(r.only(e, "Role"))
	return p
}

func readUserMessage(e *etree.Element) (*UserMessage, error) {
	r := &reader{}
	u := &UserMessage{MPC: DefaultMPC}
	r.known(e, "MessageInfo", "PartyInfo", "CollaborationInfo", "MessageProperties", "PayloadInfo")
	if mpc := r.attribute(e, "mpc"); mpc != "" {
		u.MPC = mpc
	}
	u.MessageInfo = r.messageInfo(e)
	parties := r.only(e, "PartyInfo")
	r.known(parties, "From", "To")
	u.From, u.To = r.party(parties, "From"), r.party(parties, "To")
	info := r.only(e, "CollaborationInfo")
	r.known(info, "AgreementRef", "Service", "Action", "ConversationId")
	c := &u.Collaboration
	if ref := r.optional(info, "AgreementRef"); ref != nil {
		c.Agreement = Agreement{r.text(ref), r.attribute(ref, "type"), r.attribute(ref, "pmode")}
	}
	service := r.only(info, "Service")
	c.Service, c.ServiceType = r.value(service), r.attribute(service, "type")
	c.Action = r.value(r.only(info, "Action"))
	c.ConversationID = r.text(r.only(info, "ConversationId")) // ENTSOG and others leave it empty
	if properties := r.optional(e, "MessageProperties"); properties != nil {
		u.Properties = r.properties(properties)
	}
	r.payload(u, r.optional(e, "PayloadInfo"))
	return u, r.done()
}

func (r *reader) properties(of *etree.Element) (list []Property) {
	r.known(of, "Property")
	for _, e := range infoset.Children(of, eb("Property")) {
		p := Property{Name: r.attribute(e, "name"), Type: r.attribute(e, "type"), Value: r.text(e)}
		if p.Name == "" {
			r.fail(InvalidHeader, "an eb:Property of eb:%s has no name", of.Tag)
		}
		if list = append(list, p); len(list) > maxProperties {
			r.fail(InvalidHeader, "eb:%s has more than %d properties", of.Tag, maxProperties)
		}
		if r.err != nil {
			return nil
		}
	}
	return list
}

func (r *reader) payload(u *UserMessage, of *etree.Element) {
	if of == nil || r.err != nil {
		return
	}
	r.known(of, "PartInfo")
	parts := infoset.Children(of, eb("PartInfo"))
	if len(parts) > maxParts {
		r.fail(ProcessingModeMismatch, "eb:PayloadInfo has %d parts; the limit is %d", len(parts), maxParts)
		return
	}
	for _, e := range parts {
		u.Parts = append(u.Parts, r.partInfo(e))
		if r.err != nil {
			return
		}
	}
}

func (r *reader) partInfo(e *etree.Element) (p PartInfo) {
	r.known(e, "Schema", "Schemas", "Description", "PartProperties") // QUIRK: AS4.NET sends a non-standard Schemas list
	p.Href = r.attribute(e, "href")
	switch {
	case r.err != nil:
	case p.Href == "" || strings.HasPrefix(p.Href, "#"): // core §5.2.2.12: a payload in the Body
		r.fail(ExternalPayloadError, "an eb:PartInfo does not refer to an attachment; send payloads as attachments, not in the SOAP Body")
	case !hasScheme(p.Href, "cid"):
		r.fail(ExternalPayloadError, "href %.80q is not a cid: URL; external payloads are not supported", p.Href)
	}
	if properties := r.optional(e, "PartProperties"); properties != nil {
		p.Properties = r.properties(properties)
	}
	for i, property := range p.Properties {
		// QUIRK: real messages repeat other properties.
		if slices.Contains(decodingProperties, property.Name) && slices.ContainsFunc(p.Properties[:i], func(o Property) bool { return o.Name == property.Name }) {
			r.fail(ValueInconsistent, "%s has a duplicate %s property", p.Href, property.Name)
		}
		switch property.Name {
		case mimeTypeProperty:
			p.MimeType = property.Value
			if _, err := mediaType(property.Value); err != nil {
				r.fail(ValueInconsistent, "%s has invalid MimeType %.40q: %v", p.Href, property.Value, err)
			}
		case characterSetProperty:
			p.CharacterSet = property.Value
			if !encName.MatchString(property.Value) {
				r.fail(ValueInconsistent, "attachment %s has an invalid CharacterSet %.40q (XML 1.0 §4.3.3)", p.Href, property.Value)
			}
		case compressionTypeProperty:
			p.CompressionType = property.Value
			if property.Value != GZIP {
				r.fail(ValueInconsistent, "attachment %s has an unsupported CompressionType %.40q; expected %s", p.Href, property.Value, GZIP)
			}
		}
	}
	if p.CompressionType != "" && p.MimeType == "" { // AS4 profile §3.1
		r.fail(ValueInconsistent, "attachment %s has a CompressionType but no MimeType for the decompressed payload", p.Href)
	}
	return p
}

// decodingProperties are the properties that control how a part is decoded.
var decodingProperties = []string{mimeTypeProperty, characterSetProperty, compressionTypeProperty}

// encName matches a CharacterSet (XML 1.0 §4.3.3, AS4 profile §3.1).
var encName = regexp.MustCompile(`^[A-Za-z][A-Za-z0-9._-]*$`)

func hasScheme(uri, scheme string) bool {
	return len(uri) > len(scheme) && strings.EqualFold(uri[:len(scheme)], scheme) && uri[len(scheme)] == ':'
}

func readSignal(e *etree.Element) (*SignalMessage, error) {
	r := &reader{}
	s := &SignalMessage{}
	s.MessageInfo = r.messageInfo(e)
	pull, receipt, errs := r.optional(e, "PullRequest"), r.optional(e, "Receipt"), infoset.Children(e, eb("Error"))
	kinds := 0
	for _, there := range []bool{pull != nil, receipt != nil, len(errs) > 0} {
		if there {
			kinds++
		}
	}
	switch {
	case r.err != nil:
	case kinds != 1:
		r.fail(InvalidHeader, "eb:SignalMessage must contain a PullRequest, a Receipt, or one or more Errors")
	case pull != nil:
		mpc := r.attribute(pull, "mpc")
		if mpc == "" {
			mpc = DefaultMPC
		}
		s.Pull = &mpc
	case receipt != nil:
		s.Receipt = r.receipt(receipt)
	}
	for _, e := range errs {
		s.Errors = append(s.Errors, r.errorSignal(e))
	}
	return s, r.done()
}

func (r *reader) errorSignal(e *etree.Element) ErrorSignal {
	s := ErrorSignal{Code: r.attribute(e, "errorCode"), Severity: strings.ToLower(r.attribute(e, "severity")), Category: r.attribute(e, "category"),
		Origin: r.attribute(e, "origin"), Short: r.attribute(e, "shortDescription"), RefToMessage: r.attribute(e, "refToMessageInError")}
	if s.Severity == "error" { // QUIRK: Oxalis
		s.Severity = "failure"
	}
	if s.Code == "" || s.Severity != "failure" && s.Severity != "warning" {
		r.fail(InvalidHeader, `an eb:Error must have an errorCode and a severity of "failure" or "warning"`)
	}
	// The texts are informational, so an unreadable one is ignored and a long one is cut.
	for name, into := range map[string]*string{"Description": &s.Description, "ErrorDetail": &s.Detail} {
		if child := r.optional(e, name); child != nil {
			text, _ := infoset.Text(child)
			*into = fmt.Sprintf("%.*s", maxValue, strings.Trim(text, linearSpace))
		}
	}
	return s
}
