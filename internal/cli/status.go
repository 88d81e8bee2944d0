package cli

import (
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/platform/display"
)

// printDiagnosis prints the cause and remedy of a failure, or only the heading if d is nil.
func printDiagnosis(a *app, heading string, d *api.Diagnosis) error {
	if d == nil {
		return printBlock(a, heading)
	}
	return printBlock(a, heading, "cause", d.Summary, "detail", d.Detail, "from", d.From, "to", d.To, "signer", d.Signer,
		"remedy", d.Remedy)
}

// printBlock prints a heading and the non-empty values among alternating labels and values.
func printBlock(a *app, heading string, pairs ...string) error {
	var b strings.Builder
	fmt.Fprintf(&b, "\n%s\n", display.Printable(heading))
	for pair := range slices.Chunk(pairs, 2) {
		if pair[1] != "" {
			fmt.Fprintf(&b, "  %-7s %s\n", pair[0], display.Printable(pair[1]))
		}
	}
	_, err := fmt.Fprint(a.stdout, b.String())
	return err
}

// words joins the non-empty parts with spaces.
func words(parts ...string) string {
	return strings.Join(slices.DeleteFunc(parts, func(s string) bool { return s == "" }), " ")
}

type messagesFailures struct {
	Kind   string `placeholder:"WORD" help:"Filter by kind: partner, unknown_sender, rejection, unsent_acknowledgement, acknowledgement, subscription, source or mail."`
	Output string `short:"o" enum:"table,json" default:"table" help:"Output format: table or json."`
	connection
}

func (c *messagesFailures) Run(a *app) error {
	var found api.FailureList
	body, err := a.call(c.connection, http.MethodGet, "/failures", filters("kind", c.Kind), nil, &found)
	if err != nil {
		return err
	}
	if c.Output == "json" {
		return a.rawJSON(body)
	}
	if len(found.Items) == 0 {
		a.progress("no failures")
	}
	printed := map[[2]string]bool{}
	for _, f := range found.Items {
		if d := f.Diagnosis; d != nil && f.ProblemID != "" { // one example of each cause is enough
			cause := [2]string{f.ProblemID, d.Cause + " " + d.From}
			if printed[cause] {
				continue
			}
			printed[cause] = true
		}
		when := ""
		if !f.At.IsZero() {
			when = display.Time(f.At)
		}
		if err := printDiagnosis(a, words(f.Kind+":", f.Name, f.Partner, f.MessageID, when), f.Diagnosis); err != nil {
			return err
		}
	}
	if len(printed) > 0 && len(printed) < len(found.Items) {
		a.progress("each cause is shown once; `edigw queue --kind failure` counts its messages")
	}
	return nil
}

type messagesStatus struct {
	messageRef
	Digest string `placeholder:"DIGEST" help:"SHA-256 digest of the payload, if the message has several payloads (default: the current payload)."`
	Output string `short:"o" enum:"table,json" default:"table" help:"Output format: table or json."`
	connection
}

func (c *messagesStatus) Run(a *app) error {
	var s api.MessageStatus
	body, err := a.call(c.connection, http.MethodGet, c.path()+"/status", filters("sha256", c.Digest), nil, &s)
	if err != nil {
		return err
	}
	if c.Output == "json" {
		return a.rawJSON(body)
	}
	headings := []string{"Transport receipt", "Functional acknowledgement", "Delivery to destinations"}
	for i, item := range append([]api.StatusItem{s.Receipt, s.Functional}, s.ERP...) {
		if err := printBlock(a, headings[min(i, 2)], "state", item.State, "type", item.Type, "channel", item.Channel,
			"note", item.Explanation, "failure", item.Failure, "remedy", item.Remedy); err != nil {
			return err
		}
	}
	if s.Diagnosis != nil {
		return printDiagnosis(a, "Failure", s.Diagnosis)
	}
	return nil
}
