package cli

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/locale"
	"github.com/edigw/edigw/internal/platform/display"
)

type queueCommand struct {
	List        queueList        `cmd:"" default:"withargs" help:"List everything that needs a person, by risk and amount (the default subcommand)."`
	Assign      queueAssign      `cmd:"" help:"Assign items to a user."`
	AssignEmail queueAssignEmail `cmd:"" help:"Assign an email to a partner, and receive it. An invoice may need dual approval."`
	Approvals   queueApprovals   `cmd:"" help:"Preview, approve or decline up to 100 proposals of any kind. New payment details, emails and requests to go live are included only by name."`
	Resolve     queueResolve     `cmd:"" help:"Apply the action of a row to all its items: decide, approve, re-evaluate, change a setting, retry or acknowledge."`
	Dismiss     queueDismiss     `cmd:"" help:"Dismiss failures or warnings from the queue."`
	Retry       queueRetry       `cmd:"" help:"Retry documents that a background job has set aside."`
}

type queueList struct {
	Partner    string `placeholder:"ID" help:"Filter by partner."`
	Kind       string `placeholder:"WORD" help:"Filter by kind: drift, duplicate, approval, payment, erp, failure, send, mail or warning."`
	Change     string `placeholder:"GROUP" help:"Filter by what changed, as shown in the GROUP column. Use \"payment\" for changes of a bank account or payee."`
	Problem    string `placeholder:"ID" help:"List the items of one row."`
	Mine       bool   `xor:"assignee" help:"Show only your own items."`
	Unassigned bool   `xor:"assignee" help:"Show only unassigned items."`
	Assignee   string `xor:"assignee" placeholder:"USER" help:"Show only this user's items."`
	Sort       string `placeholder:"WORD" help:"Sort by risk (the default), or with \"due\" by due date."`
	listing
}

func (c *queueList) Run(a *app) error {
	var items []api.QueueItem
	titles := []string{"RISK", "KIND", "SUPPLIER", "NUMBER", "AMOUNT", "DUE", "ASSIGNEE", "GROUP", "WHAT HAPPENED", "ITEM"}
	row := func(item api.QueueItem) []string {
		items = append(items, item)
		if item.PaymentChange {
			item.Summary = strings.ToLower(locale.Word("drift.badge", cmp.Or(item.PaymentWarning, api.WarnAccount))) + ": " + item.Summary
		}
		if p := item.Proposed; p != nil {
			item.Summary = fmt.Sprintf("%s proposes %s: %s", p.By, p.Decision, item.Summary)
		}
		if item.Test {
			item.Summary = "test data: " + item.Summary
		}
		amount := strings.TrimSpace(item.Amount.String() + " " + item.Currency)
		if p := item.Problem; p != nil {
			item.Number = locale.Count("queue.members", p.Count)
			if item.Group != nil {
				item.Number = locale.Count("cause.interchanges", p.Count)
			} else if p.Partners > 1 && p.Partners == p.Count {
				item.Number = locale.Count("queue.partners", p.Count)
			}
			totals := api.DriftCause{First: p.First, Last: p.Last, Amounts: p.Amounts, Partial: p.Partial}
			if !p.First.IsZero() {
				item.Summary += " (" + totals.Period() + ")"
			}
			amount = heldAmountText(&totals)
		}
		return []string{item.Risk, item.Kind, item.Supplier, item.Number, amount, item.DueDate, strings.Join(item.Owners(), ", "), item.Change, item.Summary, item.ID}
	}
	assigned := ""
	if c.Mine {
		assigned = "me"
	} else if c.Unassigned {
		assigned = "nobody"
	}
	q := c.filters("partner", c.Partner, "kind", c.Kind, "change", c.Change, "assigned", assigned,
		"assignee", c.Assignee, "sort", c.Sort, "problem", c.Problem)
	if c.Output == "json" {
		return list(a, c.listing, "/queue", q, titles, row)
	}
	q.Set("causes", "grouped")

	// The commands are inserted after the table is laid out, because a line without cells would end its columns.
	var table, notes, out strings.Builder
	buffered := *a
	buffered.stdout, buffered.stderr = &table, &notes
	if err := list(&buffered, c.listing, "/queue", q, titles, row); err != nil {
		return err
	}
	for i, line := range strings.SplitAfter(table.String(), "\n") {
		if out.WriteString(line); i == 0 || i > len(items) {
			continue
		}
		if remedy := items[i-1].Remedy; remedy != "" {
			fmt.Fprintf(&out, "    %s\n", display.Printable(remedy))
		}
		for text := range strings.Lines(items[i-1].Request) {
			fmt.Fprintf(&out, "    > %s\n", display.Printable(strings.TrimSpace(text)))
		}
		if p := items[i-1].Problem; p != nil {
			for _, r := range p.Unstored {
				fmt.Fprintf(&out, "    not kept: %s, received %s\n", display.Printable(cmp.Or(r.TransportID, "no ID")),
					display.Time(r.Received))
			}
		}
		for _, command := range commandsFor(items[i-1]) {
			fmt.Fprintf(&out, "    %s\n", display.Printable(command))
		}
	}
	if _, err := io.WriteString(a.stdout, out.String()); err != nil {
		return err
	}
	if notes.Len() > 0 {
		a.progress("%s", strings.TrimSpace(notes.String()))
	}
	if c.Problem != "" {
		return c.printRefusedRequests(a)
	}
	return nil
}

// queueItemRefs names queue items by their document numbers or IDs.
type queueItemRefs struct {
	Items []string `arg:"" help:"Document numbers or item IDs, as shown by \"edigw queue\"."`
	numberScope
}

type queueRetry struct {
	queueItemRefs
	actionFlags
}

func (c *queueRetry) Run(a *app) error {
	ids, err := a.queueItemIDs(c.connection, c.Partner, c.Items, func(item api.QueueItem) bool { return item.Retryable })
	if err != nil {
		return err
	}
	var result api.QueueRetried
	body, err := a.call(c.connection, http.MethodPost, "/queue/retry", nil, api.QueueRetry{Items: ids}, &result)
	if err != nil {
		return err
	}
	if c.Output == "json" {
		err = a.rawJSON(body)
	} else {
		err = a.printLine("%d of %d will be tried again", result.Retried, max(len(c.Items), result.Retried))
	}
	if err == nil && len(result.NotFound) > 0 {
		return fmt.Errorf("not retried, because no queue item has this ID: %s; list the item IDs with `edigw queue --kind failure`",
			strings.Join(result.NotFound, ", "))
	}
	return err
}

type queueAssign struct {
	queueItemRefs
	To     string `required:"" xor:"assignee" placeholder:"USER" help:"The new assignee."`
	Nobody bool   `required:"" xor:"assignee" help:"Unassign the items."`
	actionFlags
}

func (c *queueAssign) Run(a *app) error {
	ids, err := a.queueItemIDs(c.connection, c.Partner, c.Items, func(api.QueueItem) bool { return true })
	if err != nil {
		return err
	}
	var result api.QueueAssigned
	body, err := a.call(c.connection, http.MethodPost, "/queue/assign", nil, api.QueueAssignment{Items: ids, Person: c.To}, &result)
	if err != nil {
		return err
	}
	if c.Output == "json" {
		err = a.rawJSON(body)
	} else {
		err = a.printLine("%d of %d assigned to %s", result.Assigned, max(len(c.Items), result.Assigned), cmp.Or(c.To, "nobody"))
	}
	if err == nil && result.Assigned < len(c.Items) {
		return errors.New("some of the items are not in the queue; list their IDs with `edigw queue`")
	}
	return err
}
