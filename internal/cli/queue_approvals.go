package cli

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/locale"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/platform/display"
)

type queueApprovals struct {
	Items   []string `arg:"" optional:"" help:"Document numbers or item IDs, as shown by \"edigw queue\". Omit them to select by the filters."`
	Partner string   `placeholder:"ID" help:"Include only this partner's proposals."`
	Change  string   `placeholder:"GROUP" help:"Include only this group, as shown by \"edigw queue\"."`
	Approve string   `placeholder:"CODE" xor:"action" help:"Approve the batch whose preview printed this code."`
	Decline string   `placeholder:"CODE" xor:"action" help:"Decline the batch whose preview printed this code."`
	Note    string   `placeholder:"TEXT" help:"Reason for declining."`
	actionFlags
}

func (c *queueApprovals) Run(a *app) error {
	ids, err := a.queueItemIDs(c.connection, c.Partner, c.Items, func(item api.QueueItem) bool { return item.Proposed != nil })
	if err != nil {
		return err
	}
	return c.run(a, ids)
}

// proposals returns the batch and its code, which changes if any of its proposals does.
func (c *queueApprovals) proposals(a *app, named []string) (items []api.QueueItem, refs []api.ProposalRef, code string, err error) {
	ids := named
	if len(named) == 0 {
		ids = []string{""}
	}
	var found []api.QueueItem
	for _, id := range ids {
		var page api.Queue
		q := filters("kind", api.QueueApproval, "partner", c.Partner, "change", c.Change, "item_id", id, "approvals", "all",
			"limit", fmt.Sprint(api.MaxLimit))
		if _, err := a.call(c.connection, http.MethodGet, "/queue", q, nil, &page); err != nil {
			return nil, nil, "", err
		}
		if id != "" && len(page.Items) == 0 {
			return nil, nil, "", fmt.Errorf("item %q has no open proposal; see `edigw queue approvals`", id)
		}
		found = append(found, page.Items...)
	}
	var versions []string
	for _, item := range found {
		if item.Proposed == nil {
			return nil, nil, "", fmt.Errorf("queue item %q has no proposal; check that --api names an edigw gateway", item.ID)
		}
		name := display.Printable(strings.TrimSpace(item.Supplier + " " + item.Number))
		switch {
		case item.NeedsOwnReview() && len(named) == 0:
			a.progress("left out, because it needs a review of its own: %s (edigw queue approvals %s)", name, item.ID)
			continue
		case item.Risk == "critical":
			a.progress("%s: %s Confirmation: %s", name, locale.PaymentWarning(item.PaymentWarning), display.Printable(orDash(item.Confirmation)))
		}
		if len(refs) == api.MaxProposals {
			a.progress("a batch holds %d proposals; repeat the command for the rest", api.MaxProposals)
			break
		}
		ref := item.Ref()
		items, refs = append(items, item), append(refs, ref)
		versions = append(versions, fmt.Sprint(item.ID, ref.Proposed.UnixMicro()))
	}
	slices.Sort(versions)
	sum := sha256.Sum256([]byte(strings.Join(versions, " ")))
	return items, refs, fmt.Sprintf("%x", sum[:6]), nil
}

func (c *queueApprovals) run(a *app, named []string) error {
	items, refs, code, err := c.proposals(a, named)
	if err != nil {
		return err
	}
	confirmed := c.Approve + c.Decline
	if confirmed != "" && confirmed != code {
		return fmt.Errorf("nothing was changed, because the proposals differ from those of preview %s; preview the batch again", confirmed)
	}
	if len(refs) == 0 {
		a.progress("no proposal can be approved in a batch")
		return nil
	}
	path, request := "/proposals/approve", any(api.BatchApproval{Proposals: refs, DryRun: confirmed == ""})
	success := "can be approved"
	if c.Approve != "" {
		success = "approved"
	}
	if c.Decline != "" {
		success = "declined"
		path, request = "/proposals/decline", api.BatchDecline{Proposals: refs, Note: c.Note}
	}
	var result api.BatchResult
	body, err := a.call(c.connection, http.MethodPost, path, nil, request, &result)
	if err != nil {
		return err
	}
	if c.Output == "json" {
		err = a.rawJSON(body)
	} else {
		err = printBatch(a, items, result, success)
	}
	switch {
	case err != nil:
		return err
	case confirmed == "":
		a.progress("nothing was changed; to continue, repeat the command with --approve %s or --decline %[1]s", code)
	case result.Refused > 0:
		return fmt.Errorf("%d of %d proposals were left unchanged", result.Refused, len(refs))
	}
	return nil
}

func printBatch(a *app, items []api.QueueItem, result api.BatchResult, success string) error {
	var rows [][]string
	for i, r := range result.Items {
		difference, outcome := "", cmp.Or(r.Outcome, success)
		if r.Code != "" {
			outcome = "refused: " + r.Why
		} else if r.Result != nil {
			if difference = differenceText(r.Result.Differences); !r.Result.DryRun {
				outcome = r.Result.State
			}
		}
		item := items[i]
		if r.Result != nil && len(r.Result.Covered) > 0 { // a proposal may cover several documents, or only some of its drift's
			item.Number = api.ListNumbers(r.Result.Names)
		}
		rows = append(rows, []string{item.Supplier, item.Number, item.Proposed.Decision, item.Proposed.By, difference, outcome,
			strings.TrimSpace(item.Amount.String() + " " + item.Currency), item.Summary})
	}
	err := a.table([]string{"SUPPLIER", "NUMBER", "DECISION", "PROPOSED BY", "DIFFERENCE", "RESULT", "AMOUNT", "WHAT HAPPENED"}, rows)
	if err == nil && len(result.Differences) > 0 {
		_, err = fmt.Fprintf(a.stdout, "Total difference: %s\n", display.Printable(differenceText(result.Differences)))
	}
	return err
}

func differenceText(sums []model.Money) string {
	var parts []string
	for _, m := range sums {
		text := m.Amount.String() + " " + m.Currency
		if m.Amount.Sign() > 0 {
			text = "+" + text
		}
		parts = append(parts, text)
	}
	return strings.Join(parts, ", ")
}
