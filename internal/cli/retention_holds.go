package cli

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"time"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/platform/display"
	"github.com/edigw/edigw/internal/platform/usage"
	"github.com/edigw/edigw/internal/projection/archive"
	"github.com/edigw/edigw/internal/retention/purge"
	"github.com/edigw/edigw/partners"
)

type holdsCommand struct {
	List    holdsList    `cmd:"" default:"withargs" help:"List legal holds (the default subcommand)."`
	Add     holdsAdd     `cmd:"" help:"Place a legal hold on a message."`
	Release holdsRelease `cmd:"" help:"Release a legal hold."`
}

type holdsAdd struct {
	Partner   string `arg:"" help:"Partner ID."`
	MessageID string `arg:"" name:"message-id" help:"Message ID, as shown by \"messages list\"."`
	Reason    string `required:"" placeholder:"TEXT" help:"Reason, shown with the hold and recorded in the audit log."`
	connection
}

func (c *holdsAdd) Run(a *app) error {
	return changeHold(a, c.connection, "/retention/holds", c.Partner, c.MessageID, c.Reason)
}

type holdsRelease struct {
	Partner   string `arg:"" help:"Partner ID."`
	MessageID string `arg:"" name:"message-id" help:"Message ID."`
	Reason    string `required:"" placeholder:"TEXT" help:"Reason, recorded in the audit log."`
	connection
}

func (c *holdsRelease) Run(a *app) error {
	return changeHold(a, c.connection, "/retention/holds/end", c.Partner, c.MessageID, c.Reason)
}

func changeHold(a *app, at connection, path, partner, messageID, reason string) error {
	var p api.Page[dedup.LegalHold]
	if _, err := a.call(at, http.MethodPost, path, nil,
		api.LegalHoldRequest{Partner: partner, MessageID: messageID, Reason: reason}, &p); err != nil {
		return err
	}
	return printHolds(a, p.Items)
}

func printHolds(a *app, holds []dedup.LegalHold) error {
	var rows [][]string
	for _, h := range holds {
		rows = append(rows, []string{h.Partner, cmp.Or(display.Printable(h.MessageID), "(all data)"), display.Time(h.At), display.Printable(h.By),
			display.Printable(h.Reason)})
	}
	return a.table([]string{"PARTNER", "MESSAGE", "SINCE", "BY", "REASON"}, rows)
}

type holdsList struct {
	Partner string `placeholder:"ID" help:"Filter by partner."`
	Output  string `short:"o" enum:"table,json" default:"table" help:"Output format: table or json."`
	connection
}

func (c *holdsList) Run(a *app) error {
	gw, err := a.client(c.connection)
	if err != nil {
		return err
	}
	all, err := allItems[dedup.LegalHold](a, gw, "/retention/holds", filters("partner", c.Partner))
	if err != nil {
		return err
	}
	if c.Output == "json" {
		text, err := json.Marshal(all)
		if err != nil {
			return err
		}
		return a.rawJSON(text)
	}
	return printHolds(a, all)
}

type retentionShow struct {
	Partner string `arg:"" help:"Partner ID."`
	With    string `placeholder:"JSON" help:"Preview a purge with different retention periods, given as a JSON merge patch of the retention settings."`
	Output  string `short:"o" enum:"table,json" default:"table" help:"Output format: table or json."`
	connection
}

func (c *retentionShow) Run(a *app) error {
	gw, err := a.client(c.connection)
	if err != nil {
		return err
	}
	path := "/partners/" + url.PathEscape(c.Partner) + "/retention"
	if c.With != "" {
		if !json.Valid([]byte(c.With)) {
			return usage.Errorf("--with must be a JSON object of retention periods, such as '{\"payloads\": \"60d\"}'")
		}
		var p api.RetentionPreview
		gw.SetResponseTimeout(2*purge.PreviewEnds + 30*time.Second)
		text, err := gw.Call(a.ctx, http.MethodPost, path+"/preview", nil, json.RawMessage(c.With), &p)
		if err != nil || c.Output == "json" {
			if err == nil {
				err = a.rawJSON(text)
			}
			return err
		}
		warnOfLimit(a, p.Set)
		return printPreviews(a, formatTimestamp(p.At), p.Now, p.Then)
	}
	var r api.PartnerRetention
	text, err := gw.Call(a.ctx, http.MethodGet, path, nil, nil, &r)
	if err != nil {
		return err
	}
	if c.Output == "json" {
		return a.rawJSON(text)
	}
	var rows [][]string
	for _, w := range []struct {
		name    string
		set, is partners.Days
	}{
		{"at_most", r.Set.AtMost, r.InForce.AtMost},
		{"grace", r.Set.Grace, r.InForce.Grace},
		{"dedup_window", r.Set.DedupWindow, r.InForce.DedupWindow}, {"retry_window", r.Set.RetryWindow, r.InForce.RetryWindow},
		{"payloads", r.Set.Payloads, r.InForce.Payloads}, {"acknowledgements", r.Set.Acknowledgements, r.InForce.Acknowledgements},
		{"quarantine", r.Set.Quarantine, r.InForce.Quarantine}, {"deliveries", r.Set.Deliveries, r.InForce.Deliveries},
		{"originals", r.Set.OriginalsDays(), r.InForce.OriginalsDays()},
		{"records", r.Set.Records, r.InForce.Records},
		{"documents.invoice", r.Set.Documents.Invoice, r.InForce.Documents.Invoice},
		{"documents.despatch", r.Set.Documents.Despatch, r.InForce.Documents.Despatch},
		{"documents.other", r.Set.Documents.Other, r.InForce.Documents.Other},
	} {
		in, then := w.is.String(), w.set
		if limit := r.Set.AtMost; limit > 0 && (then == 0 || then > limit) {
			then = limit
		}
		if w.name == "originals" {
			then = archive.OriginalsPeriod(r.Set)
		}
		if w.name != "grace" && w.is != then && r.From != "" {
			in += " until " + formatTimestamp(r.From)
			if then != w.set {
				in += ", then " + then.String()
			}
		}
		rows = append(rows, []string{w.name, w.set.String(), r.Origin[w.name], in})
	}
	warnOfLimit(a, r.Set)
	if r.Deletion != nil && r.Deletion.Setting != "at_most" {
		a.progress("warning: %s", r.Deletion)
	}
	if r.Set.LegalHold {
		if _, err := fmt.Fprintln(a.stdout, "This partner is under legal hold, so its messages, documents and records are not purged."); err != nil {
			return err
		}
	}
	if err := a.table([]string{"WINDOW", "SET", "FROM", "IN FORCE"}, rows); err != nil {
		return err
	}
	return printOverdue(a, overdueTitle, r.Overdue)
}

func warnOfLimit(a *app, set partners.RetentionSpec) {
	if warning := set.LimitWarning(); warning != "" {
		a.progress("warning: %s", warning)
	}
}
