package api

import (
	"cmp"
	"maps"
	"slices"
)

// SheetRoute holds the route settings that apply to the partner's documents. Values can contain placeholders.
type SheetRoute struct {
	Via         string            `json:"via,omitempty"` // The name of the hub that carries the messages
	Key         string            `json:"key,omitempty"` // The label of the only gateway key that signs for the partner
	FileName    string            `json:"file_name,omitempty"`
	ContentType string            `json:"content_type,omitempty"`
	Subject     string            `json:"subject,omitempty"`
	Headers     map[string]string `json:"headers,omitempty"` // Additional HTTP headers, by name
}

// SheetFact is one line of the sheet. Name identifies its label.
type SheetFact struct{ Name, Value string }

// RouteFacts lists the values that the partner's route sets in the messages that it receives.
func (s Sheet) RouteFacts() (facts []SheetFact) {
	r := cmp.Or(s.Route, &SheetRoute{})
	add := func(name, value string) {
		if value != "" {
			facts = append(facts, SheetFact{name, value})
		}
	}
	add("via", r.Via)
	add("key", r.Key)
	add("file_name", r.FileName)
	add("content_type", r.ContentType)
	add("subject", r.Subject)
	for _, name := range slices.Sorted(maps.Keys(r.Headers)) {
		add("header", name+": "+r.Headers[name])
	}
	if s.AS4 == nil || s.AS4.Sends == nil {
		return facts
	}
	a := s.AS4.Sends
	add("from_role", a.FromRole)
	add("to_role", a.ToRole)
	switch {
	case a.Agreement == "none":
		add("agreement", "(omitted)")
	case a.Agreement != "" && s.AS4.AgreementType != "":
		add("agreement", a.Agreement+" (type "+s.AS4.AgreementType+")")
	default:
		add("agreement", a.Agreement)
	}
	add("service", a.Documents.Service)
	add("service_type", a.Documents.Type)
	add("action", a.Documents.Action)
	add("conversation_id", a.ConversationID)
	add("ref_to_message_id", a.RefToMessageID)
	add("content_id", a.ContentID)
	add("mime_type", a.MimeType)
	add("encryption", a.Encryption)
	add("key_transport", a.KeyTransport)
	add("key_derivation", a.KeyDerivation)
	return facts
}
