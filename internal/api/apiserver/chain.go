package apiserver

import (
	"net/http"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/payables/matching"
	"github.com/edigw/edigw/internal/payables/matching/chain"
	"github.com/edigw/edigw/internal/store/accounts"
)

var chainRoutes = []Route{{
	Method: http.MethodGet, Path: "/documents/{document_id}/chain", Role: accounts.Viewer,
	amounts: redactsAmounts, exposes: wholeDocuments,
	id: "showDocumentChain", do: (*call).showDocumentChain,
	summary: "Get the orders, responses, despatch advices and invoices linked to a document",
	description: "Matching runs in the background, so a new document is linked after a few seconds. The findings " +
		"say where an invoice differs from its order, and what could not be compared.",
	response: ok[api.Chain]("The chain"),
}, {
	Method: http.MethodGet, Path: "/outbound/messages/{outbound_id}/chain", Role: accounts.Viewer,
	amounts: redactsAmounts, exposes: wholeDocuments,
	id: "showOutboundChain", do: (*call).showOutboundChain,
	summary:  "Get the orders, responses, despatch advices and invoices linked to an outbound message",
	response: ok[api.Chain]("The chain"),
}}

func (c *call) showOutboundChain() error {
	m, err := c.outboundMessage()
	if err != nil {
		return err
	}
	found, err := c.api.Matching.OfOutbound(c.ctx(), m.Partner, m.ID)
	if err != nil {
		return err
	}
	return c.reply(http.StatusOK, c.chainOf(m.Partner, found))
}

func (c *call) showDocumentChain() error {
	id, err := c.pathID("document_id")
	if err != nil {
		return err
	}
	d, err := c.documentByID(id)
	if err != nil {
		return err
	}
	found, err := c.api.Matching.OfDocument(c.ctx(), d)
	if err != nil {
		return err
	}
	return c.reply(http.StatusOK, c.chainOf(d.Partner, found))
}

func (c *call) chainOf(partner string, found *matching.Chains) api.Chain {
	if !c.api.ChecksPayments(partner) {
		return api.Chain{Partner: partner, Orders: []api.ChainOrder{}}
	}
	out := api.Chain{Partner: partner, Active: found.Active, Orders: []api.ChainOrder{}, Truncated: found.Truncated,
		MissingOrders: found.Missing}
	if v := found.Verdict; v != nil {
		out.Result, out.Reason = string(v.Result), v.Reason
	}
	for _, o := range found.Orders {
		order := api.ChainOrder{ID: o.ID, Number: o.Number, Release: o.Release, Count: o.Count,
			Documents: []api.ChainDocument{}, Items: []api.ChainItem{}}
		for _, l := range o.Links {
			order.Documents = append(order.Documents, chainDocumentOf(l))
			for _, t := range l.Totals {
				item := api.ChainItem{
					OrderLines: t.OrderLines, GTIN: t.GTIN, BuyerItem: t.BuyerItem, SupplierItem: t.SupplierItem,
					Description: t.Description, Unit: t.Unit,
					Ordered: t.Ordered, Confirmed: t.Confirmed, Despatched: t.Despatched, Received: t.Received, Invoiced: t.Invoiced,
				}
				for _, p := range t.Prices {
					item.Prices = append(item.Prices, api.ChainPrice(p))
				}
				order.Items = append(order.Items, item)
			}
		}
		out.Orders = append(out.Orders, order)
	}
	return out
}

func chainDocumentOf(l chain.Link) api.ChainDocument {
	d := l.Document
	out := api.ChainDocument{ID: d.ID, Direction: d.Direction(), Class: d.Self().Class, TypeCode: d.TypeCode, Number: d.Number,
		IssueDate: d.IssueDate, State: string(l.State), Result: string(l.Result),
		Findings: make([]api.ChainFinding, len(l.Findings))}
	if d.Sent() {
		out.Outbound = &d.Message
	}
	for i, f := range l.Findings {
		out.Findings[i] = api.ChainFinding{Severity: f.Severity, Code: f.Code, Line: f.Line, OrderLine: f.OrderLine,
			Expected: f.Expected, Actual: f.Actual, Message: f.Message}
	}
	return out
}
