package outbox

import (
	_ "embed"
	"encoding/json"
	"slices"
	"time"
)

// Schema is a JSON Schema document with one definition for each event type in Types, describing that type's data. An
// event's dataschema attribute is the $id of its definition.
//
// Fields may be added to a definition. Removing a field or changing its meaning requires a new version, and the version
// must then be stored with each event, because events outlive upgrades.
//
//go:embed schema.json
var Schema []byte

// TypePrefix is the prefix of event types in CloudEvents.
const TypePrefix = "io.edigw."

// CloudEventType is the media type of the output of AppendCloudEvent (CloudEvents 1.0.2, JSON event format §3).
const CloudEventType = "application/cloudevents+json"

// AppendCloudEvent appends the event in the CloudEvents 1.0.2 JSON format. The output is deterministic. The extension
// attribute partnerid lets consumers order and route events. The traceparent attribute is defined by the CloudEvents
// distributed tracing extension.
func (r *Record) AppendCloudEvent(b []byte) []byte {
	b = append(b, `{"specversion":"1.0","id":"`...)
	b = append(b, r.PublishedID().String()...)
	b = append(b, `","source":"/partners/`...)
	b = append(b, r.Partner...) // [a-z0-9._-], nothing to escape
	b = append(b, `","type":"`+TypePrefix...)
	b = append(b, r.Type...)
	b = append(b, `","subject":`...)
	b = appendString(b, r.Subject)
	b = append(b, `,"time":"`...)
	b = r.At.UTC().AppendFormat(b, time.RFC3339Nano)
	b = append(b, `","partnerid":"`...)
	b = append(b, r.Partner...)
	if r.Traceparent != "" {
		b = append(b, `","traceparent":"`...)
		b = append(b, r.Traceparent...) // hexadecimal digits and hyphens
	}
	b = append(b, `","datacontenttype":"application/json",`...)
	b = r.appendDataSchema(b)
	b = append(b, `"data":`...)
	if len(r.Body) == 0 {
		return append(b, `null}`...)
	}
	b = append(b, r.Body...)
	return append(b, '}')
}

// appendDataSchema appends the dataschema attribute and a comma. Outbox rows that cannot be subscribed to have none.
func (r *Record) appendDataSchema(b []byte) []byte {
	if !slices.Contains(Types, r.Type) {
		return b
	}
	b = append(b, `"dataschema":"urn:edigw:event:`...)
	b = append(b, r.Type...)
	return append(b, `:v1",`...)
}

// appendString appends s as a JSON string, without allocating if s needs no escapes.
func appendString(b []byte, s string) []byte {
	for i := range len(s) {
		if c := s[i]; c < ' ' || c == '"' || c == '\\' || c >= 0x7f {
			quoted, err := json.Marshal(s)
			if err != nil {
				return append(b, `""`...) // unreachable: Marshal accepts every string
			}
			return append(b, quoted...)
		}
	}
	b = append(b, '"')
	b = append(b, s...)
	return append(b, '"')
}
