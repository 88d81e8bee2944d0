// Package header builds the transport header of an outbound message from the templates of a partner's route: its file
// name, media type, HTTP fields and ebMS values.
//
// Placeholder values come from documents, so they are never trusted. The Check functions validate a template when it is
// configured, and expanding a valid template cannot fail.
package header

import (
	"cmp"
	"strings"
)

// Keywords of Templates.ConversationID, Templates.RefToMessageID and AS4.Agreement.
const (
	None     = "none"     // an empty eb:ConversationId, or no eb:RefToMessageId or eb:AgreementRef
	Received = "received" // the value of the AS4 message that is being answered
)

// Templates describes the header of the messages on a route. An empty value selects the channel's default.
type Templates struct {
	FileName    string
	ContentType string
	Subject     string
	Fields      map[string]string // further HTTP fields

	ConversationID string // a template, None or Received
	RefToMessageID string // None or Received
	AS4            AS4
}

// AS4 holds the ebMS values and algorithms that do not identify a message. In Templates, ContentID is a template.
type AS4 struct {
	FromRole    string `json:"from_role,omitempty"`
	ToRole      string `json:"to_role,omitempty"`
	Agreement   string `json:"agreement,omitempty"` // None omits eb:AgreementRef; empty selects the partner's as4.agreement
	Service     string `json:"service,omitempty"`
	ServiceType string `json:"service_type,omitempty"`
	Action      string `json:"action,omitempty"`
	ContentID   string `json:"content_id,omitempty"`
	MimeType    string `json:"mime_type,omitempty"`
	// DeclaredType is the MimeType property of a Header. A P-Mode may fix it whatever the content, so it can differ from
	// MimeType, which is the type of the MIME part.
	DeclaredType string `json:"declared_type,omitempty"`

	Encryption    string `json:"encryption,omitempty"`
	KeyTransport  string `json:"key_transport,omitempty"`
	KeyDerivation string `json:"key_derivation,omitempty"`
}

// Names are the values by which a partner can recognise a message. They must not change once it may have arrived.
type Names struct {
	FileName       string  `json:"file_name,omitempty"`
	ConversationID *string `json:"conversation_id,omitempty"` // nil selects the default; it may point to an empty value
	RefToMessageID string  `json:"ref_to_message_id,omitempty"`
}

// Header is the header of one message. An empty value selects the channel's default.
type Header struct {
	Names
	ContentType string            `json:"content_type,omitempty"`
	Fields      map[string]string `json:"fields,omitempty"` // encoded HTTP fields, including Subject
	AS4         AS4               `json:"as4,omitzero"`
}

// Correlation holds the identifiers that relate a received AS4 message to others (ebMS 3.0 core §5.2.2.1, §5.2.2.7).
type Correlation struct {
	MessageID      string `json:"message_id"`                  // The eb:MessageId, as received
	ConversationID string `json:"conversation_id"`             // The eb:ConversationId, which may be empty
	RefToMessageID string `json:"ref_to_message_id,omitempty"` // The eb:RefToMessageId, if the message has one
}

// Expand returns the header of the message that v describes.
func (t Templates) Expand(v Values) Header {
	h := Header{Names: t.Names(v), ContentType: mediaTypeFor(v.Syntax, t.ContentType), AS4: t.AS4}
	h.AS4.ContentID = expand(t.AS4.ContentID, v, asToken)
	h.AS4.MimeType = cmp.Or(mediaTypeFor(v.Syntax, t.AS4.MimeType), h.ContentType)
	h.AS4.DeclaredType = t.AS4.MimeType
	if t.Subject == "" && len(t.Fields) == 0 {
		return h
	}
	h.Fields = map[string]string{}
	for name, template := range t.Fields {
		h.Fields[name] = expandField(template, v)
	}
	if t.Subject != "" {
		h.Fields["Subject"] = expandField(t.Subject, v)
	}
	return h
}

// mediaTypeFor returns configured, or "" if that would label the content as another syntax. One route can carry XML
// documents and EDI acknowledgements. Content of an unknown syntax gets any type.
func mediaTypeFor(syntax, configured string) string {
	name, _, _ := strings.Cut(strings.ToLower(configured), ";")
	fits := true
	switch name = strings.TrimSpace(name); {
	case syntax == "":
	case strings.HasSuffix(name, "/xml"), strings.HasSuffix(name, "+xml"): // RFC 7303
		fits = syntax == "xml"
	case name == "application/edifact": // RFC 1767
		fits = syntax == "edifact"
	case name == "application/edi-x12":
		fits = syntax == "x12"
	}
	if !fits {
		return ""
	}
	return configured
}

// Names returns the Names of Expand.
func (t Templates) Names(v Values) Names {
	n := Names{FileName: expandFileName(t.FileName, v)}
	switch t.ConversationID {
	case "":
	case None:
		n.ConversationID = new("")
	case Received:
		if v.Answers != nil {
			n.ConversationID = new(v.Answers.ConversationID)
		}
	default:
		if id := expand(t.ConversationID, v, asText); !isBlank(id) { // some receivers require a value
			n.ConversationID = &id
		}
	}
	if t.RefToMessageID == Received && v.Answers != nil {
		n.RefToMessageID = v.Answers.MessageID
	}
	return n
}

// SetFields adds fields to a request header. It keeps the spelling of their names, which some partners compare exactly.
func SetFields(to map[string][]string, fields map[string]string) {
	for name, value := range fields {
		to[name] = []string{value}
	}
}

// Disposition returns the Content-Disposition of an attachment (RFC 2183). A name from Expand needs no escapes.
func Disposition(fileName string) string { return `attachment; filename="` + fileName + `"` }
