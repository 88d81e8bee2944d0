package cli

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/edigw/edigw/compare"
	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/display"
)

type driftCommand struct {
	List driftList `cmd:"" help:"List drift alerts, newest first."`
	Show driftShow `cmd:"" help:"Show an alert with a segment-by-segment comparison."`

	Assign   driftAssign   `cmd:"" help:"Assign an alert to a user for review."`
	Decide   driftDecide   `cmd:"" help:"Decide how to resolve a drift alert."`
	Approve  driftApprove  `cmd:"" help:"Approve and apply a decision that another user proposed."`
	Withdraw driftWithdraw `cmd:"" help:"Withdraw a decision that is awaiting approval."`
}

type driftList struct {
	Partner   string `placeholder:"ID" help:"Filter by partner."`
	MessageID string `name:"message-id" placeholder:"KEY" help:"Filter by message ID."`
	State     string `placeholder:"WORD" help:"Filter by state: open, in_review, awaiting_approval, resolved or auto_resolved. Use \"undecided\" to match any of the first three."`
	Kind      string `placeholder:"WORD" help:"Filter by kind: transport, interchange or document."`
	Class     string `placeholder:"WORD" help:"Filter by class: formatting, envelope, business, different_document, unparseable or original_purged."`
	Severity  string `placeholder:"WORD" help:"Filter by severity: info, low, medium, high or critical."`
	listing
}

// driftAlert is an item of GET /drift.
type driftAlert struct {
	Partner    string    `json:"partner"`
	ID         string    `json:"alert_id"`
	Kind       string    `json:"kind"`
	MessageID  string    `json:"message_id"`
	State      string    `json:"state"`
	Class      string    `json:"class"`
	Severity   string    `json:"severity"`
	Headline   string    `json:"headline"`
	Original   string    `json:"original_sha256"`
	Digests    []string  `json:"digests"`
	Proposal   string    `json:"proposal"`
	Reason     string    `json:"reason"`
	Receptions int       `json:"receptions"`
	Opened     time.Time `json:"opened_at"`
	Assignee   string    `json:"assignee"`
	Proposed   *decision `json:"proposed"`
	Decided    *decision `json:"decided"`
}

// decision is a pending decision, or the last one applied.
type decision struct {
	Decision   string `json:"decision"`
	By         string `json:"by"`
	ApprovedBy string `json:"approved_by"`
	Reason     string `json:"reason"`
	Note       string `json:"note"`
}

func (d *decision) text() string {
	if d == nil {
		return ""
	}
	text := d.Decision + " by " + d.By
	if d.ApprovedBy != "" {
		text += ", approved by " + d.ApprovedBy
	}
	text += " (" + d.Reason + ")"
	if d.Note != "" {
		text += ": " + d.Note
	}
	return text
}

var driftTitles = []string{"OPENED", "ALERT", "PARTNER", "SEVERITY", "CLASS", "STATE", "COPIES", "WHAT CHANGED", "MESSAGE ID"}

func driftRow(d driftAlert) []string {
	return []string{formatTime(d.Opened), d.ID, d.Partner, d.Severity, d.Class, d.State, strconv.Itoa(d.Receptions),
		d.Headline, d.MessageID}
}

func (c *driftList) Run(a *app) error {
	q := c.filters("partner", c.Partner, "message_id", c.MessageID, "state", c.State, "kind", c.Kind, "class", c.Class,
		"severity", c.Severity)
	return list(a, c.listing, "/drift", q, driftTitles, driftRow)
}

type driftShow struct {
	Alert       string `arg:"" help:"Alert ID, as shown by \"drift list\"."`
	Digest      string `placeholder:"DIGEST" help:"SHA-256 digest of the payload to compare (default, in order of preference: the payload with a pending decision, the latest undecided payload, or the latest payload)."`
	Interchange string `placeholder:"N" help:"Interchange to compare, if several interchanges in the payload differ (default: the first)."`
	Output      string `short:"o" enum:"table,json" default:"table" help:"Output format: table or json."`
	Color       string `enum:"auto,always,never" default:"auto" help:"Coloured output: auto, always or never. With \"auto\", setting NO_COLOR turns colour off."`
	connection
}

func (c *driftShow) Run(a *app) error {
	api, err := a.client(c.connection)
	if err != nil {
		return err
	}
	var d driftDetail
	body, err := api.Call(a.ctx, http.MethodGet,
		"/drift/"+url.PathEscape(c.Alert), filters("digest", c.Digest, "interchange", c.Interchange), nil, &d)
	if err != nil {
		return err
	}
	if c.Output == "json" {
		return a.rawJSON(body)
	}
	return d.table(a, a.color(c.Color))
}

// driftDetail is the response of GET /drift/{id}.
type driftDetail struct {
	driftAlert
	Compared   string            `json:"compared_sha256"`
	Comparison json.RawMessage   `json:"comparison"`
	Note       string            `json:"comparison_note"`
	Copies     []delivery        `json:"copies"`
	Suspicions []dedup.Suspicion `json:"suspicions"`

	// With identifies the original of a held document, which the alert itself does not name.
	With struct {
		SHA256 string `json:"payload_sha256"`
	} `json:"compared_with"`
	Interchanges struct{ Differing, Compared int } `json:"interchanges"`
}

func (d *driftDetail) table(a *app, color bool) error {
	_, err := fmt.Fprintf(a.stdout, "Drift %s  %s, %s, %s, %s\n  %s\n  partner %s, message id %s\n  original %s\n  compared %s\n",
		d.ID, d.Kind, d.Class, d.Severity, d.State, display.Printable(d.Headline), display.Printable(d.Partner), display.Printable(d.MessageID),
		orDash(cmp.Or(d.Original, d.With.SHA256)), d.Compared)
	if err != nil {
		return err
	}
	several := ""
	if in := d.Interchanges; in.Differing > 1 {
		several = fmt.Sprintf("%d of %d that differ; select another with --interchange", in.Compared, in.Differing)
	}
	for _, line := range []struct{ title, text string }{{"assigned to", d.Assignee}, {"suggested setting", d.Proposal},
		{"awaiting approval", d.Proposed.text()}, {"decided", d.Decided.text()}, {"closed", d.Reason}, {"interchange",
			several}, {"note", d.Note}} {
		if line.text == "" {
			continue
		}
		if _, err := fmt.Fprintf(a.stdout, "  %s: %s\n", line.title, display.Printable(line.text)); err != nil {
			return err
		}
	}
	if _, err := fmt.Fprintln(a.stdout, d.suspicions()); err != nil {
		return err
	}
	if err := d.comparison(a.stdout, color); err != nil {
		return err
	}
	var rows [][]string
	for _, r := range d.Copies {
		rows = append(rows, deliveryRow(r))
	}
	return a.section("Receptions", deliveryTitles, rows)
}

// suspicions returns the reasons why documents are held, one per line.
func (d *driftDetail) suspicions() string {
	var b strings.Builder
	for _, s := range d.Suspicions {
		fmt.Fprintf(&b, "\nHeld: %s\n", display.Printable(s.Text))
		for _, r := range s.Reasons {
			fmt.Fprintf(&b, "  * %s\n", display.Printable(r.Text))
		}
		if e := s.Earlier; e != nil {
			fmt.Fprintf(&b, "  earlier document: %s of partner %s\n", e.ID, e.Partner)
		}
	}
	return b.String()
}

// comparison prints the differences as "edigw diff" does, or nothing if the payloads were not compared.
func (d *driftDetail) comparison(w io.Writer, color bool) error {
	if len(d.Comparison) == 0 {
		return nil
	}
	var r compare.Result
	if err := json.Unmarshal(d.Comparison, &r); err != nil {
		return fmt.Errorf("cannot decode the comparison: %w", err)
	}
	return r.Text(w, compare.Unified, color)
}

func orDash(s string) string {
	if s == "" {
		return "–"
	}
	return s
}
