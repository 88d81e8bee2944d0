package dropfolder

import (
	"encoding/json"
	"fmt"
	"strings"

	"github.com/edigw/edigw/internal/platform/display"
)

// Rejection is the gateway's response to a file that it did not accept.
type Rejection struct {
	Status  int    // HTTP status of the response
	Problem []byte // problem details (RFC 9457), if there are any
	Reason  string // used if there are no problem details
}

// report explains the rejection to the partner.
func (r Rejection) report(name string) string {
	var p struct {
		Type   string `json:"type"`
		Title  string `json:"title"`
		Detail string `json:"detail"`
		Alert  string `json:"alert_id"`
		Errors []struct {
			Severity string `json:"severity"`
			Message  string `json:"message"`
			Location struct {
				Offset    int64  `json:"offset"`
				Segment   int    `json:"segment"`
				Tag       string `json:"tag"`
				Element   int    `json:"element"`
				Component int    `json:"component"`
				Line      int    `json:"line"`
				Column    int    `json:"column"`
			} `json:"location"`
			Reference string `json:"message_reference"`
		} `json:"errors"`
		Omitted int `json:"errors_omitted"`
	}
	var b strings.Builder
	if json.Unmarshal(r.Problem, &p) != nil || p.Title == "" {
		fmt.Fprintf(&b, "%s was not accepted: %s\n", name, r.Reason)
		return display.PrintableLines(b.String())
	}
	fmt.Fprintf(&b, "%s was not accepted.\n\n", name)
	if !strings.Contains(p.Detail, p.Title) { // the detail may repeat the title, as it does for a drift
		fmt.Fprintf(&b, "%s\n", p.Title)
	}
	if p.Detail != "" {
		fmt.Fprintf(&b, "%s\n", p.Detail)
	}
	for _, e := range p.Errors {
		fmt.Fprintf(&b, "\n- %s: %s\n  ", e.Severity, e.Message)
		if e.Reference != "" {
			fmt.Fprintf(&b, "message %s, ", e.Reference)
		}
		if e.Location.Line > 0 {
			fmt.Fprintf(&b, "line %d, column %d\n", e.Location.Line, e.Location.Column)
			continue
		}
		fmt.Fprintf(&b, "segment %d", e.Location.Segment)
		if e.Location.Tag != "" {
			fmt.Fprintf(&b, " (%s)", e.Location.Tag)
		}
		if e.Location.Element > 0 {
			fmt.Fprintf(&b, ", element %d", e.Location.Element)
		}
		if e.Location.Component > 0 {
			fmt.Fprintf(&b, ", component %d", e.Location.Component)
		}
		fmt.Fprintf(&b, ", byte %d\n", e.Location.Offset)
	}
	if p.Omitted > 0 {
		fmt.Fprintf(&b, "\n%d more errors are not listed.\n", p.Omitted)
	}
	if p.Alert != "" && !strings.Contains(p.Detail, p.Alert) {
		fmt.Fprintf(&b, "\nThe receiver's operators have been alerted. Support reference: %s.\n", p.Alert)
	}
	fmt.Fprintf(&b, "\nStatus %d, %s\n", r.Status, p.Type)
	return display.PrintableLines(b.String())
}
