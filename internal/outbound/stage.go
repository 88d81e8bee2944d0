package outbound

import (
	"fmt"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/partners"
)

// eventType returns the type of the event that reports a status of m. A message of the testing stage still needs its
// events, which carry its tasks, so they get a type that no subscription or feed can select.
func (m *Message) eventType(status Status) string {
	if m.detail.Stage {
		return "testing." + outbox.OutboundPrefix + string(status)
	}
	return outbox.OutboundPrefix + string(status)
}

// CheckTestMode refuses a document that is not marked as test data, if its partner is in testing or has send.test set.
func CheckTestMode(p *partners.Partner, syntax string, marked bool) error {
	cause := "the interchange is not marked as test data. Set ISA15 to T or UNB 0035 to 1"
	switch {
	case marked:
	case p.Testing:
		if syntax == edi.SyntaxXML {
			cause = "an XML document cannot be marked as test data. Test the connection instead"
		}
		return &Refusal{Code: CodeInvalid, Detail: fmt.Sprintf("Partner %s is in testing, but %s. If the document is real, submit it "+
			"after the partner has gone live.", p.ID, cause)}
	case p.Send.Test:
		if syntax == edi.SyntaxXML {
			cause = "an XML document cannot be marked as test data. Send it to a partner that has the test system's address"
		}
		return &Refusal{Code: CodeInvalid, Detail: fmt.Sprintf("Partner %s has send.test set, but %s, or remove the setting.", p.ID, cause)}
	}
	return nil
}
