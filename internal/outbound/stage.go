package outbound

import (
	"fmt"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/outbox"
)

// eventType returns the type of the event that reports a status of m. A message of the testing stage still needs its
// events, which carry its tasks, so they get a type that no subscription or feed can select.
func (m *Message) eventType(status Status) string {
	if m.detail.Stage {
		return "testing." + outbox.OutboundPrefix + string(status)
	}
	return outbox.OutboundPrefix + string(status)
}

// UnmarkedInTesting refuses a submission that a partner in testing would take for production data.
func UnmarkedInTesting(partner, syntax string) error {
	cause := "the interchange is not marked as test data. Set ISA15 to T or UNB 0035 to 1"
	if syntax == edi.SyntaxXML {
		cause = "an XML document cannot be marked as test data. Test the connection instead"
	}
	return &Refusal{Code: CodeInvalid, Detail: fmt.Sprintf("Partner %s is in testing, but %s. If the document is real, submit it "+
		"after the partner has gone live.", partner, cause)}
}
