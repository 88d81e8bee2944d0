package docread

import (
	"bytes"
	"encoding/json"
	"fmt"

	"github.com/google/uuid"
)

// EventStyle is the style of the field "document" in the data of an event.
var EventStyle = Style{EscapeHTML: true}

// OfEvent returns the ID of the document that the data of an event refers to.
func OfEvent(data []byte) (uuid.UUID, error) {
	var of struct {
		Document uuid.UUID `json:"document_id"`
	}
	if err := json.Unmarshal(data, &of); err != nil {
		return uuid.Nil, fmt.Errorf("read the document ID of an event: %w", err)
	}
	return of.Document, nil
}

// OpenEventData returns the data of a document event up to the value of an added field "document". The document and a closing
// brace must follow.
func OpenEventData(data []byte) ([]byte, error) {
	var start bytes.Buffer
	if err := json.Compact(&start, data); err != nil {
		return nil, err
	}
	start.Truncate(start.Len() - len("}"))
	return append(start.Bytes(), `,"document":`...), nil
}
