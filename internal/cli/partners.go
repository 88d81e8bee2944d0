package cli

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/sheet"
	"github.com/edigw/edigw/internal/cli/partnerfile"
	"github.com/edigw/edigw/internal/outbound/targets"
	"github.com/edigw/edigw/internal/platform/display"
	"github.com/edigw/edigw/partners"
	"github.com/edigw/edigw/web"
)

type partnersCommand struct {
	Add      partnersAdd      `cmd:"" help:"Add a partner with its connections, starting in the testing stage."`
	Template partnersTemplate `cmd:"" help:"Print a partner's YAML for a transport, ready to edit."`

	Apply  partnersApply  `cmd:"" help:"Create or update partners and organisations from YAML files."`
	Diff   partnersDiff   `cmd:"" help:"Preview the changes that applying YAML files would make."`
	Export partnersExport `cmd:"" help:"Export partners and organisations as YAML."`
	Set    partnersSet    `cmd:"" help:"Change individual settings of a partner or organisation."`

	History partnersHistory `cmd:"" help:"List the revisions of a partner's configuration."`
	Restore partnersRestore `cmd:"" help:"Restore an earlier revision of a partner's configuration."`

	Certificates certificatesCommand `cmd:"" help:"Exchange certificates with a partner."`

	Sheet partnersSheet `cmd:"" help:"Print the connection sheet to send to a partner."`
	Test  partnersTest  `cmd:"" help:"Test a partner's file or certificate without storing anything."`

	Simulate partnersSimulate `cmd:"" help:"Act as a partner: send files to a gateway as one AS4 message, and verify the receipt."`

	Checklist partnersChecklist `cmd:"" help:"Show which tests a partner has passed before going live."`
	Ping      partnersPing      `cmd:"" help:"Test the connection through which documents are sent to a partner."`
	SendTest  partnersSendTest  `cmd:"" help:"Send a partner a sample document that is marked as test data."`
	GoLive    partnersGoLive    `cmd:"" help:"End a partner's testing stage."`

	Guide guideCommand `cmd:"" help:"Manage the guides that state a partner's requirements."`

	Baseline partnersBaseline `cmd:"" help:"Show a partner's traffic baseline and suggest settings."`

	List  partnersList  `cmd:"" help:"List partners."`
	Show  partnersShow  `cmd:"" help:"Show a partner's settings and tokens."`
	Token partnersToken `cmd:"" help:"Issue a token for the HTTP ingress. The token will be shown only once."`

	Revoke partnersRevoke `cmd:"" help:"Revoke a partner's token."`
}

type partnersApply struct {
	File      []string `short:"f" required:"" placeholder:"FILE" help:"YAML file, directory of YAML files, or - for standard input. Repeatable."`
	Overwrite bool     `help:"Overwrite changes that others made after the file was exported."`
	Yes       bool     `help:"Accept the effects of switching an organisation's payment_checks."`
	Output    string   `short:"o" enum:"table,json" default:"table" help:"Output format: table or json."`
	connection
}

// Run resolves env: and file: references locally and sends the result. The update is conditional on the configuration
// that was compared, so a concurrent change makes it fail.
func (c *partnersApply) Run(a *app) error {
	gw, specs, err := a.partnersOf(c.connection, c.File)
	if err != nil {
		return err
	}
	found, err := a.sendPartners(gw, specs, http.MethodPost, "/configuration/diff", "")
	if err != nil {
		return err
	}
	undone, conflicts, err := partnerfile.LostUpdates(a.ctx, gw, specs, found.Changes)
	if err != nil {
		return err
	}
	if len(undone) > 0 && !c.Overwrite {
		return errors.New("nothing was changed: the file would revert changes made after it was exported\n  " +
			display.PrintableLines(strings.Join(undone, "\n  ")) +
			"\nexport the file again and repeat your edit, or use --overwrite")
	}
	if err := found.confirmSwitch(a, c.Output, c.Yes); err != nil {
		return err
	}
	for _, line := range append(undone, conflicts...) {
		a.progress("overwritten: %s", display.Printable(line))
	}
	answer, err := a.sendPartners(gw, specs, http.MethodPut, "/partners", found.tag)
	if err != nil {
		return err
	}
	if err := answer.print(a, c.Output, "no changes"); err != nil || c.Output == "json" {
		return err
	}
	if slices.ContainsFunc(specs, func(s partners.Spec) bool {
		return s.Partner != nil &&
			s.Partner.HandOver == targets.FolderName
	}) {
		a.progress("`hand_over: folder` is deprecated and exports no cancellations. Use a folder subscription instead: " +
			"`edigw subscriptions template folder`. Until you switch, one gateway must run with --hand-over-dir DIR.")
	}
	return nil
}

type partnersList struct {
	Organisation string `placeholder:"ID" help:"Filter by organisation."`
	State        string `placeholder:"WORD" help:"Filter by state: active or paused."`
	Identifier   string `placeholder:"ID" help:"Filter by interchange ID, with or without its qualifier, such as 14:9520001000010."`
	Type         string `placeholder:"TYPE" help:"Filter by permitted message type."`
	fullListing
}

func (c *partnersList) Run(a *app) error {
	titles := []string{"PARTNER", "NAME", "STATE", "ORGANISATION", "REVISION", "CONNECTED", "IDENTIFIERS", "TYPES", "HEALTH"}
	l := c.listing()
	query := l.filters("organisation", c.Organisation, "state", c.State, "identifier", c.Identifier, "type", c.Type)
	if l.Output != "json" {
		query.Set("with", "health")
	}
	return list(a, l, "/partners", query, titles, func(p api.PartnerItem) []string {
		var ids []string
		for _, id := range p.Identifiers {
			ids = append(ids, id.String())
		}
		health := ""
		if p.Health != nil {
			health = p.Health.Status
		}
		return []string{p.ID, p.Name, p.State, p.Organisation, strconv.Itoa(int(p.Revision)), p.Connected, strings.Join(ids, " "),
			strings.Join(p.Types, " "), health}
	})
}

type partnersShow struct {
	Partner string `arg:"" help:"Partner ID."`
	Output  string `short:"o" enum:"yaml,json" default:"yaml" help:"Output format: yaml or json."`
	connection
}

func (c *partnersShow) Run(a *app) error {
	return a.show(c.connection, "/partners/"+url.PathEscape(c.Partner), c.Output)
}

type partnersToken struct {
	Partner string        `arg:"" help:"Partner ID."`
	Label   string        `required:"" help:"Name that distinguishes this token from the partner's other tokens."`
	Expires time.Duration `placeholder:"DURATION" help:"Lifetime, such as 2160h (default: no expiry)."`
	Output  string        `short:"o" enum:"table,json" default:"table" help:"Output format: table or json."`
	connection
}

func (c *partnersToken) Run(a *app) error {
	gw, err := a.client(c.connection)
	if err != nil {
		return err
	}
	expires, err := expiry(c.Expires)
	if err != nil {
		return err
	}
	body, token, err := gw.IssuePartnerToken(a.ctx, c.Partner, c.Label, expires)
	if err != nil {
		return err
	}
	if c.Output == "json" {
		return a.rawJSON(body)
	}
	_, err = fmt.Fprintln(a.stdout, token)
	return err
}

type partnersRevoke struct {
	Partner string `arg:"" help:"Partner ID."`
	Label   string `arg:"" help:"Token label, as shown by \"partners show\"."`
	connection
}

func (c *partnersRevoke) Run(a *app) error {
	path := "/partners/" + url.PathEscape(c.Partner) + "/tokens/" + url.PathEscape(c.Label)
	if _, err := a.call(c.connection, http.MethodDelete, path, nil, nil, nil); err != nil {
		return err
	}
	a.progress("token %s of %s has been revoked", display.Printable(c.Label), display.Printable(c.Partner))
	return nil
}

type partnersSheet struct {
	Partner string `arg:"" help:"Partner ID."`
	Output  string `short:"o" enum:"markdown,json" default:"markdown" help:"Output format: markdown or json."`
	connection
}

func (c *partnersSheet) Run(a *app) error {
	var s api.Sheet
	body, err := a.call(c.connection, http.MethodGet, "/partners/"+url.PathEscape(c.Partner)+"/sheet", nil, nil, &s)
	if err != nil {
		return err
	}
	if host := web.LoopbackHost(s.URL); host != "" && c.Output != "json" {
		a.progress("warning: partners cannot reach the loopback address %s; start the gateway with --public-url", host)
	}
	if c.Output == "json" {
		return a.rawJSON(body)
	}
	_, err = io.WriteString(a.stdout, sheet.Markdown(&s))
	return err
}
