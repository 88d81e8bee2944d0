package apiserver

import (
	"errors"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/backend"
	"github.com/edigw/edigw/internal/api/status"
	"github.com/edigw/edigw/internal/payables/erp"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/internal/store/outbox"
)

const erpDestinationExample = `{"kind": "http", "organisation": "north", "settings": {"url": "https://erp.example/invoices"}}`

var erpRoutes = []Route{{
	Method: http.MethodGet, Path: "/erp/kinds", Role: accounts.Viewer, amounts: noAmounts,
	id: "listERPKinds", do: (*call).listERPKinds,
	summary:  "List the adapters for ERP destinations, with their settings",
	response: ok[api.Page[api.ERPKind]]("All adapters"),
}, {
	Method: http.MethodGet, Path: "/erp/destinations", Role: accounts.Viewer, amounts: noAmounts,
	id: "listERPDestinations", do: (*call).listERPDestinations, Query: paging,
	summary:  "List the ERP destinations",
	response: ok[api.Page[api.ERPDestination]]("A page, by name"),
}, {
	Method: http.MethodGet, Path: "/erp/destinations/{destination}", Role: accounts.Viewer, amounts: noAmounts,
	id: "showERPDestination", do: (*call).showERPDestination,
	summary:  "Get an ERP destination",
	response: ok[api.ERPDestination]("The destination"),
}, {
	Method: http.MethodPut, Path: "/erp/destinations/{destination}", Role: accounts.Admin, amounts: revealsAmounts,
	id: "putERPDestination", do: (*call).putERPDestination,
	summary:     "Create or replace an ERP destination",
	description: "A new destination receives the invoices that are released from then on.",
	request:     jsonBody[api.ERPDestinationSpec](erpDestinationExample),
	response:    ok[api.ERPDestination]("The destination"),
}, {
	Method: http.MethodDelete, Path: "/erp/destinations/{destination}", Role: accounts.Admin, amounts: noAmounts,
	id: "deleteERPDestination", do: (*call).deleteERPDestination,
	summary:  "Delete an ERP destination that has no unfinished invoices",
	response: noContent("Deleted"),
}, {
	Method: http.MethodPost, Path: "/erp/destinations/{destination}/test", Role: accounts.Admin, amounts: revealsAmounts,
	id: "testERPDestination", do: (*call).testERPDestination,
	summary:  "Test the settings of an ERP destination without saving them",
	request:  jsonBody[api.ERPDestinationSpec](erpDestinationExample),
	response: ok[api.ERPTest]("The result"),
}, {
	Method: http.MethodPost, Path: "/erp/destinations/{destination}/actions", Role: accounts.Admin, amounts: noAmounts,
	id: "actOnERPDestination", do: (*call).actOnERPDestination,
	summary:  "Refresh an ERP destination, send it earlier invoices, or end its recovery from a restore",
	request:  jsonBody[api.ERPDestinationRequest](`{"action": "refresh"}`),
	response: ok[api.ERPDestinationResult]("The result"),
}, {
	Method: http.MethodGet, Path: "/erp/handovers", Role: accounts.Viewer, amounts: redactsAmounts,
	id: "listERPHandovers", do: (*call).listERPHandovers,
	Query: slices.Concat([]Parameter{
		partnerFilter,
		{"destination", Text, nil, "Return only the invoices for this destination"},
		{"state", Text, erp.StateNames(), "Return only hand-overs in this state"},
		{"attention", Text, []string{"true"}, "Return only hand-overs that are in the work queue"},
		{"unconfirmed", Text, []string{"true"}, "Return only the sent invoices that the ERP has yet to confirm"},
		{"advices", Text, []string{"true"}, "Return the hand-overs of despatch advices instead of invoices"},
	}, paging),
	summary:  "List the hand-overs of invoices to ERP destinations, newest first",
	response: ok[api.Page[api.ERPHandover]]("A page"),
}, {
	Method: http.MethodGet, Path: "/documents/{document_id}/handover", Role: accounts.Viewer, amounts: redactsAmounts,
	id: "showERPHandover", do: (*call).showERPHandover,
	summary:  "Get the hand-over of an invoice to its ERP destination",
	response: ok[api.ERPHandover]("The hand-over"),
}, {
	Method: http.MethodPost, Path: "/erp/handovers/decisions", Role: accounts.Operator, amounts: redactsAmounts,
	id: "decideERPHandovers", do: (*call).decideERPHandovers,
	summary: "Decide hand-overs that need attention",
	request: jsonBody[api.ERPDecision](`{"action": "arrived", "note": "Found as entry 4711",
			"invoices": [{"document_id": "01a22d9b-c3ad-7b87-a21a-781afc700000"}]}`),
	response: ok[api.Page[api.ERPHandover]]("The hand-overs"),
}, {
	Method: http.MethodPost, Path: "/document-keys/{document_key}/report", Role: accounts.Consumer,
	amounts: revealsAmounts, exposes: wholeDocuments,
	id: "reportDocumentByKey", do: (*call).reportDocumentByKey,
	summary: "Report the ERP status of an invoice by its document key",
	description: "If the invoice has several versions, the report applies to the last one that an ERP destination has handed " +
		"over, or else to the live one.",
	request:  jsonBody[api.NewReport](`{"is": "posted", "erp_number": "2026/4711", "total": "119.00"}`),
	response: ok[documents.Stored]("The document"),
}}

// erpProblem maps the errors of package erp. A refusal that names a field of a destination is an invalid configuration.
func erpProblem(err error) error {
	refusal, refused := errors.AsType[*erp.Refusal](err)
	switch {
	case refused && refusal.Field == "note":
		return AsProblem(notAsAsked(refusal.Text)).About(refusal.Field)
	case refused && refusal.Field != "":
		return &api.Problem{Status: http.StatusUnprocessableEntity, Type: "invalid-configuration", Detail: refusal.Field + ": " + refusal.Text,
			Faults: []api.Fault{{Key: refusal.Field, Detail: refusal.Text}}}
	case refused:
		return &api.Problem{Status: http.StatusConflict, Type: "not-decided", Detail: "nothing was changed: " + refusal.Text}
	case errors.Is(err, erp.ErrNotFound):
		return &api.Problem{Status: http.StatusNotFound, Type: "not-found", Detail: err.Error()}
	}
	return err
}

func (c *call) listERPKinds() error {
	items := []api.ERPKind{}
	for _, k := range c.api.ERP.Kinds {
		kind := api.ERPKind{Name: k.Name, Title: k.Title, Help: k.Help, Fields: []api.ERPField{}, ListsSuppliers: k.ListsSuppliers}
		for _, f := range k.Fields {
			kind.Fields = append(kind.Fields, api.ERPField{Name: f.Name, Label: f.Label, Help: f.Help, Type: string(f.Type),
				Required: f.Required, Default: f.Default, Choices: f.Choices})
		}
		items = append(items, kind)
	}
	return c.reply(http.StatusOK, api.Page[api.ERPKind]{Items: items})
}

func (c *call) describeERPDestinations(list ...*erp.Destination) ([]api.ERPDestination, error) {
	counts, err := c.api.ERP.Open(c.ctx())
	if err != nil {
		return nil, err
	}
	states, err := c.api.ERP.Health(c.ctx(), list...)
	if err != nil {
		return nil, err
	}
	items := make([]api.ERPDestination, len(list))
	for i, d := range list {
		item := api.ERPDestination{Name: d.Name, CreatedAt: d.CreatedAt, Suppliers: (*api.ERPSupplierLoad)(d.Suppliers),
			ERPSettings: api.ERPSettings{Kind: d.Kind, Organisation: d.Organisation, Partners: d.Partners, Settings: d.Settings, KeepRegister: d.KeepRegister}}
		if !c.seesSecrets() {
			item.Settings = maskedSettings("", d.Settings)
		}
		item.ThreeWay = &d.Books.ThreeWay
		item.Books = describeBooks(&d.Books, c.api.ERP.Now())
		for _, n := range counts {
			if n.Destination == d.Name && n.Problem == "" {
				item.InProgress += n.Count
			} else if n.Destination == d.Name {
				item.Attention += n.Count
			}
		}
		unconfirmed, err := c.api.ERP.Unconfirmed(c.ctx(), d)
		if err != nil {
			return nil, err
		}
		item.Unconfirmed, item.Overdue = unconfirmed.Count, unconfirmed.Overdue
		if item.RestoredAt, err = c.api.ERP.Recovering(c.ctx(), d); err != nil {
			return nil, err
		}
		item.Health = c.status().HealthOf(states[d.Name])
		items[i] = item
	}
	return items, nil
}

func (c *call) listERPDestinations() error {
	list, err := c.api.ERP.Destinations(c.ctx())
	if err != nil {
		return err
	}
	items, err := c.describeERPDestinations(list...)
	if err != nil {
		return err
	}
	return c.reply(http.StatusOK, pageByName(&c.query, items, func(d api.ERPDestination) string { return d.Name }))
}

func (c *call) erpDestination() (*erp.Destination, error) {
	name, err := c.path("destination")
	if err != nil {
		return nil, err
	}
	d, err := c.api.ERP.Destination(c.ctx(), name)
	return d, erpProblem(err)
}

func (c *call) showERPDestination() error {
	d, err := c.erpDestination()
	if err != nil {
		return err
	}
	items, err := c.describeERPDestinations(d)
	if err != nil {
		return err
	}
	return c.reply(http.StatusOK, items[0])
}

// readERPDestination returns the validated destination in the request, its secrets, and the detail of an audit entry.
func (c *call) readERPDestination() (d *erp.Destination, secrets backend.Secrets, audit any, err error) {
	name, err := c.path("destination")
	if err != nil {
		return nil, secrets, nil, err
	}
	var body api.ERPDestinationSpec
	if err := c.decode(&body); err != nil {
		return nil, secrets, nil, err
	}
	organisations, err := c.api.Partners.Organisations(c.ctx())
	if err != nil {
		return nil, secrets, nil, err
	}
	var ids []string
	for _, o := range organisations {
		ids = append(ids, o.ID)
	}
	d = &erp.Destination{Name: name, Organisation: body.Organisation, Partners: body.Partners, Kind: body.Kind,
		Settings: body.Settings, KeepRegister: body.KeepRegister, ThreeWay: body.ThreeWay}
	if err := c.api.ERP.Complete(d, ids); err != nil {
		return nil, secrets, nil, erpProblem(err)
	}
	secrets = backend.Secrets{Owner: erp.SecretOwner(name), Uses: c.api.ERP.Secrets(d), Values: body.SecretValues}
	body.Organisation, body.Settings = d.Organisation, d.Settings
	return d, secrets, secrets.Audited(body.ERPSettings), secretProblem(secrets.Check())
}

func (c *call) putERPDestination() error {
	d, secrets, audit, err := c.readERPDestination()
	if err != nil {
		return err
	}
	do := outbox.All(c.api.ERP.Put(d), c.api.Connections.StoreSecrets(secrets))
	if err := c.change("erp_destination.applied", d.Name, "", do, audit); err != nil {
		return erpProblem(err)
	}
	return c.showERPDestination()
}

func (c *call) deleteERPDestination() error {
	d, err := c.erpDestination()
	if err != nil {
		return err
	}
	do := outbox.All(c.api.ERP.Remove(d.Name), c.api.Connections.StoreSecrets(backend.Secrets{Owner: erp.SecretOwner(d.Name)}))
	if err := c.change("erp_destination.deleted", d.Name, "", do, struct{}{}); err != nil {
		return erpProblem(err)
	}
	c.w.WriteHeader(http.StatusNoContent)
	return nil
}

func (c *call) testERPDestination() error {
	d, secrets, audit, err := c.readERPDestination()
	if err != nil {
		return err
	}
	if err := c.change("erp_destination.tested", d.Name, "", outbox.All(), audit); err != nil {
		return err
	}
	found, err := c.api.ERP.Test(c.ctx(), d, secrets.Values)
	if err != nil {
		return c.reply(http.StatusOK, api.ERPTest{Failure: err.Error()})
	}
	if err := c.api.ERP.TestPassed(c.ctx(), d, secrets.Values); err != nil {
		return err
	}
	return c.reply(http.StatusOK, api.ERPTest{OK: true, Found: found})
}

func (c *call) actOnERPDestination() error {
	var body api.ERPDestinationRequest
	if err := c.decode(&body); err != nil {
		return err
	}
	d, err := c.erpDestination()
	if err != nil {
		return err
	}
	var result api.ERPDestinationResult
	do, detail := c.api.ERP.Refresh(d.Name), map[string]any{}
	switch body.Action {
	case "recovered":
		do = c.api.ERP.Recovered(d.Name)
	case "backfill":
		if body.Since == nil || body.Since.Before(time.Unix(0, 0)) {
			return AsProblem(notAsAsked("a backfill needs released_since, a time after 1970")).About("released_since")
		}
		do, detail = c.api.ERP.Backfill(d, *body.Since, &result.Queued), map[string]any{"since": body.Since, "queued": &result.Queued}
	}
	if err := c.change("erp_destination."+body.Action, d.Name, "", do, detail); err != nil {
		return err
	}
	return c.reply(http.StatusOK, result)
}

func handoversOf(list []*erp.Handover) []api.ERPHandover {
	items := make([]api.ERPHandover, len(list))
	for i, h := range list {
		items[i] = status.HandoverOf(h)
	}
	return items
}

func (c *call) listERPHandovers() error {
	before, err := c.cursorID()
	if err != nil {
		return err
	}
	store := c.api.ERP
	if c.text["advices"] != "" {
		store = store.Advices()
	}
	list, err := store.List(c.ctx(), erp.Filter{Partner: c.text["partner"], Destination: c.text["destination"],
		State: erp.State(c.text["state"]), Attention: c.text["attention"] != "", Unconfirmed: c.text["unconfirmed"] != "",
		Before: before, Limit: c.limit + 1})
	if err != nil {
		return err
	}
	return c.reply(http.StatusOK, pageOf(&c.query, handoversOf(list), func(h api.ERPHandover) string { return h.Document.String() }))
}

func (c *call) showERPHandover() error {
	id, err := c.pathID("document_id")
	if err != nil {
		return err
	}
	var list []*erp.Handover
	if c.api.ERP != nil { // an embedding program may have no destinations
		if list, err = c.api.ERP.Of(c.ctx(), id); err != nil {
			return err
		}
	}
	if len(list) == 0 || !c.api.ChecksPayments(list[0].Partner) {
		return &api.Problem{Status: http.StatusNotFound, Type: "not-found", Detail: "the document has no hand-over: it is not a " +
			"released invoice, or no ERP destination existed when it was released"}
	}
	return c.reply(http.StatusOK, status.HandoverOf(list[0]))
}

func (c *call) decideERPHandovers() error {
	var body api.ERPDecision
	if err := c.decode(&body); err != nil {
		return err
	}
	if len(body.Invoices) == 0 || strings.ContainsRune(body.Note, 0) {
		return notAsAsked("invoices must list at least one invoice, and the note must be text")
	}
	person, err := c.approver()
	if err != nil {
		return err
	}
	r := erp.Request{Action: erp.Action(body.Action), Note: body.Note, By: c.who, Person: person, Versions: map[uuid.UUID]string{}}
	for _, target := range body.Invoices {
		if r.Documents = append(r.Documents, target.Document); target.Version != "" {
			r.Versions[target.Document] = target.Version
		}
	}
	list, err := c.api.ERP.Act(c.ctx(), r)
	if err != nil {
		return erpProblem(err)
	}
	return c.reply(http.StatusOK, api.Page[api.ERPHandover]{Items: handoversOf(list)})
}

func (c *call) reportDocumentByKey() error {
	key, err := c.pathID("document_key")
	if err != nil {
		return err
	}
	var body api.NewReport
	if err := c.decode(&body); err != nil {
		return err
	}
	id, err := c.api.ERP.DocumentOf(c.ctx(), key)
	if err != nil {
		return erpProblem(err)
	}
	return c.report(id, body)
}
