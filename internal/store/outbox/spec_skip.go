package outbox

import (
	"encoding/json"
	"slices"

	"github.com/edigw/edigw/edi/msgtype"
)

// skippedTypes returns the message types whose document.created events the subscription omits. It is never nil.
func (s *Spec) skippedTypes() []string {
	if s.SkipAcknowledgements {
		return msgtype.Acknowledgements
	}
	return []string{}
}

// skips reports whether the subscription omits an event although it wants its type.
func (s *Spec) skips(r *Record) bool {
	var data struct {
		Type string `json:"type"`
	}
	return s.SkipAcknowledgements && r.Type == DocumentCreated && json.Unmarshal(r.Body, &data) == nil &&
		slices.Contains(s.skippedTypes(), data.Type)
}
