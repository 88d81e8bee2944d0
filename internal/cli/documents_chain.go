package cli

import (
	"cmp"
	"fmt"
	"net/http"
	"strings"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/platform/display"
)

type documentsChain struct {
	documentRef
	Outbound bool   `help:"The argument is the ID of an outbound message."`
	Output   string `short:"o" enum:"table,json" default:"table" help:"Output format: table or json."`
	connection
}

func (c *documentsChain) Run(a *app) error {
	path := api.Path("outbound", "messages", c.Document, "chain")
	if !c.Outbound {
		id, err := c.liveID(a, c.connection)
		if err != nil {
			return err
		}
		path = api.Path("documents", id, "chain")
	}
	var chain api.Chain
	body, err := a.call(c.connection, http.MethodGet, path, nil, nil, &chain)
	if err != nil {
		return err
	}
	if c.Output == "json" {
		return a.rawJSON(body)
	}
	for i, order := range chain.Orders {
		if i > 0 {
			fmt.Fprintln(a.stdout)
		}
		if err := a.printOrderChain(order); err != nil {
			return err
		}
	}
	for _, number := range chain.MissingOrders {
		a.progress("not compared with order %s: it is not on record, or matching has not finished", display.Printable(number))
	}
	if len(chain.Orders)+len(chain.MissingOrders) == 0 {
		a.progress("not linked to any order")
	}
	if chain.Truncated {
		a.progress("only the first %d orders are shown", len(chain.Orders))
	}
	return nil
}

func (a *app) printOrderChain(o api.ChainOrder) error {
	var docs, items, findings [][]string
	for _, d := range o.Documents {
		id := d.ID
		if d.Outbound != nil {
			id = *d.Outbound
		}
		docs = append(docs, []string{d.Class, d.Number, d.IssueDate, d.Direction, d.State, cmp.Or(d.Result, "-"), id.String()})
		for _, f := range d.Findings {
			findings = append(findings, []string{d.Number, f.Severity, f.Code, f.Message})
		}
	}
	for _, i := range o.Items {
		items = append(items, []string{
			strings.Join(i.OrderLines, ","), cmp.Or(i.GTIN, i.BuyerItem, i.SupplierItem, i.Description), i.Unit, cmp.Or(i.Ordered.String(), "-"),
			cmp.Or(i.Confirmed.String(), "-"), cmp.Or(i.Despatched.String(), "-"), i.Invoiced.String(),
		})
	}
	title := o.Number
	if o.Release != "" {
		title += ", release " + o.Release
	}
	fmt.Fprintf(a.stdout, "Order %s\n", display.Printable(title))
	for _, t := range []struct {
		titles []string
		rows   [][]string
	}{
		{[]string{"CLASS", "NUMBER", "DATE", "DIRECTION", "STATE", "RESULT", "ID"}, docs},
		{[]string{"LINE", "ITEM", "UNIT", "ORDERED", "CONFIRMED", "DESPATCHED", "INVOICED"}, items},
		{[]string{"NUMBER", "SEVERITY", "CODE", "FINDING"}, findings},
	} {
		if len(t.rows) == 0 {
			continue
		}
		fmt.Fprintln(a.stdout)
		if err := a.table(t.titles, t.rows); err != nil {
			return err
		}
	}
	if len(o.Documents) < o.Count {
		a.progress("%d of the order's %d documents are shown", len(o.Documents), o.Count)
	}
	return nil
}
