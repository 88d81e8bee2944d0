package source

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/gateway"
)

// mailFindings are the findings of a receipt that an operator must see, because the sender of an email gets no receipt.
type mailFindings struct {
	errors   []string      // why interchanges were rejected
	unstored []mailFinding // warnings that no document or alert shows
}

// mailFinding is a finding with the digest of its interchange.
type mailFinding struct {
	gateway.Finding
	interchange string
}

// String returns the code, the position in an XML document and the message.
func (f mailFinding) String() string {
	text := f.Code
	if f.Location != nil && f.Location.Line > 0 {
		text += fmt.Sprintf(" at line %d", f.Location.Line)
	}
	return text + ": " + strings.TrimSuffix(f.Message, ".")
}

// identity determines which later warnings are not listed after an operator has dismissed f. A warning about an envelope
// tends to recur in all of a partner's interchanges, whereas one about a message concerns only that content.
func (f mailFinding) identity() string {
	if f.MessageIndex == 0 {
		return f.Code + "\x00" + f.Message + "\x00"
	}
	return f.Code + "\x00" + f.interchange + "\x00"
}

func findingsOf(receipt *gateway.Receipt) (found mailFindings, _ error) {
	for i, item := range receipt.Items {
		var ic gateway.InterchangeReceipt
		if err := json.Unmarshal(item.JSON, &ic); err != nil {
			return found, fmt.Errorf("read the receipt of interchange %d: %w", i+1, err)
		}
		rejected, processed := isRejected(item), item.Answer.Told().Problem == "" || item.Answer == gateway.ToldPartly
		if rejected && (ic.Detail != "" || !slices.ContainsFunc(ic.Findings, gateway.Finding.Refuses)) {
			found.errors = append(found.errors, strings.TrimSuffix(cmp.Or(ic.Detail, item.Answer.Told().Title), "."))
		}
		for _, f := range ic.Findings {
			switch finding := (mailFinding{f, ic.PayloadSHA256}); {
			case rejected && f.Refuses():
				found.errors = append(found.errors, finding.String())
			case processed && f.Severity == edi.SeverityWarning.String() && !isStored(f, ic.Documents):
				found.unstored = append(found.unstored, finding)
			}
		}
	}
	return found, nil
}

// isStored reports whether f is about a document that was posted, or that is held for an operator anyway.
func isStored(f gateway.Finding, documents []gateway.DocumentReceipt) bool {
	if f.MessageIndex < 1 || f.MessageIndex > len(documents) {
		return false
	}
	state := documents[f.MessageIndex-1].State
	return state == dedup.Posted.String() || state == dedup.Held.String()
}

// firstOf returns the findings that a record has room for, and a count of the others.
func firstOf(findings []string) []string {
	const listed = 5
	if len(findings) <= listed {
		return findings
	}
	return append(findings[:listed:listed], fmt.Sprintf("Further findings: %d", len(findings)-listed))
}
