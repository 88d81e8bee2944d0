package gateway

import (
	"encoding/json"
	"strings"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/format/codec"
	"github.com/edigw/edigw/internal/format/segments"
)

// Separators that do not occur in X12 text.
const (
	formerSegment    = "\x1c"
	formerElement    = "\x1d"
	formerRepetition = "\x1e"
	formerComponent  = "\x1f"
)

// formerGroups maps the types that earlier releases stored without their numbers to their functional groups (GS01).
var formerGroups = map[string]string{"850": "PO", "855": "PR", "860": "PC", "880": "GP"}

// numberFormerX12 gives its number, date and references to a document that an earlier release stored without them, and
// returns the stored key that lists it. That key contains the content digest, which is in no column, so the segments
// are read again as a message. For any other document, it changes nothing and returns false.
func (g *Gateway) numberFormerX12(d *model.Document) (key [32]byte, ok bool) {
	var stored []any
	group := formerGroups[d.TypeCode]
	if d.Number != "" || group == "" || !d.KeyedByContent() || json.Unmarshal(d.Segments, &stored) != nil {
		return key, false
	}
	envelope := strings.NewReplacer("*", formerElement, "~", formerSegment, "^", formerRepetition, ":", formerComponent).Replace
	var text strings.Builder
	text.WriteString(envelope("ISA*00*          *00*          *ZZ*SENDER         *ZZ*RECIPIENT      *200101*0000*^*00501*000000001*0*P*:~" +
		"GS*" + group + "*SENDER*RECIPIENT*20200101*0000*1*X*005010~"))
	for _, s := range stored {
		text.WriteString(joinStored(s, formerElement) + formerSegment)
	}
	text.WriteString(envelope("GE*1*1~IEA*1*000000001~"))
	payload := edi.Bytes([]byte(text.String()))
	format, err := formatAt(payload, g.Formats, 0)
	if err != nil {
		return key, false
	}
	reading := codec.Reading{Undigested: true}
	ic, err := format.Split(payload, 0, reading)
	if err != nil {
		return key, false
	}
	var read *model.Document
	err = format.Scan(payload, ic, reading, func(i int, b *edi.Body) error {
		read, _ = segments.Generic(ic, i, b)
		return nil
	})
	if err != nil || read == nil {
		return key, false
	}
	d.Number, d.IssueDate, d.OrderReference, d.Detail.References = read.Number, read.IssueDate, read.OrderReference, read.Detail.References
	read.Test, read.Issuer = d.Test, d.Issuer
	return read.GuardKey(), true
}

// joinStored returns the text of a stored segment or element. An array is joined with separator.
func joinStored(value any, separator string) string {
	switch v := value.(type) {
	case string:
		return v
	case map[string]any:
		return joinStored(v["repeat"], formerRepetition)
	case []any:
		parts := make([]string, len(v))
		for i := range v {
			parts[i] = joinStored(v[i], formerComponent)
		}
		return strings.Join(parts, separator)
	}
	return ""
}
