package apiserver

import (
	"errors"
	"fmt"
	"net/http"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/payables/complete"
	"github.com/edigw/edigw/internal/payables/suppliers"
	"github.com/edigw/edigw/internal/store/accounts"
)

var mappingRoutes = []Route{{
	Method: http.MethodGet, Path: "/organisations/{organisation}/mappings", Role: accounts.Operator, amounts: noAmounts,
	id: "listMappings", do: (*call).listMappings,
	Query: append([]Parameter{
		{"kind", Text, []string{"unit", "tax", "item"}, "Filter by kind"},
		{"q", Text, nil, "A vendor number or partner ID, or part of a code or target"},
	}, paging...),
	summary:  "List the mappings of units, tax codes and items",
	response: ok[api.Page[api.Mapping]]("A page of mappings, by kind, supplier and code"),
}, {
	Method: http.MethodPost, Path: "/organisations/{organisation}/mappings", Role: accounts.Admin, amounts: noAmounts,
	id: "loadMappings", do: (*call).loadMappings,
	summary:  "Add, change or remove mappings",
	request:  jsonBody[api.MappingLoad](`{"mappings": [{"kind": "unit", "code": "KAR", "target": "XCT"}]}`),
	response: ok[api.MappingLoadResult]("The effect"),
}, {
	Method: http.MethodPost, Path: "/organisations/{organisation}/mappings/import", Role: accounts.Admin, amounts: noAmounts,
	id: "importMappings", do: (*call).importMappings,
	Query: []Parameter{
		{"replace", Text, []string{"true", "false"}, "Remove every mapping that is not in the file"},
		{"dry_run", Text, []string{"true", "false"}, "Report the effect without storing it"},
	},
	summary:  "Load mappings from a CSV or Excel file",
	request:  csvBody("kind,code,target\nunit,KAR,XCT\n"),
	response: ok[api.MappingLoadResult]("The effect"),
}}

func (c *call) completions() *complete.Store {
	return &complete.Store{Pool: c.api.Documents.Pool, Budget: c.api.Gateway, Archive: c.archive()}
}

func mappingKeyOf(m complete.Mapping) api.MappingKey {
	return api.MappingKey{Kind: string(m.Kind), VendorNumber: m.VendorNumber, Partner: m.Partner, Code: m.Code}
}

func mappingOf(k api.MappingKey, target string) complete.Mapping {
	return complete.Mapping{Kind: complete.Kind(k.Kind), VendorNumber: k.VendorNumber, Partner: k.Partner, Code: k.Code, Target: target}
}

func (c *call) listMappings() error {
	organisation, err := c.organisationID()
	if err != nil {
		return err
	}
	list, err := c.completions().Mappings(c.ctx(), organisation, complete.Kind(c.text["kind"]), c.text["q"], c.cursor, c.limit+1)
	if err != nil {
		return err
	}
	items := make([]api.Mapping, len(list))
	for i, m := range list {
		items[i] = api.Mapping{MappingKey: mappingKeyOf(m), Target: m.Target}
	}
	return c.reply(http.StatusOK, pageOf(&c.query, items, func(m api.Mapping) string { return mappingOf(m.MappingKey, "").Cursor() }))
}

func (c *call) loadMappings() error {
	var body api.MappingLoad
	if err := c.decodeUpTo(complete.MaxBytes, &body); err != nil {
		return err
	}
	if body.Replace && len(body.Mappings) == 0 {
		return notAsAsked("replace needs at least one mapping; to remove all, list them in remove")
	}
	load := complete.Load{Replace: body.Replace, DryRun: body.DryRun}
	for i, m := range body.Mappings {
		load.Entries = append(load.Entries, complete.Entry{Mapping: mappingOf(m.MappingKey, m.Target), Line: i + 1})
	}
	for _, k := range body.Remove {
		load.Remove = append(load.Remove, mappingOf(k, ""))
	}
	return invalidSuppliers(c.applyMappings(load), func(f suppliers.Fault) (api.Fault, string) {
		key := fmt.Sprintf("mappings[%d].%s", f.Line-1, f.Field)
		return api.Fault{Key: key, Detail: f.Text}, key
	})
}

func (c *call) importMappings() error {
	file, err := c.body(complete.MaxBytes)
	if err != nil {
		return err
	}
	entries, err := complete.ReadCSV(file)
	if err == nil {
		err = c.applyMappings(complete.Load{Entries: entries, Replace: c.text["replace"] == "true", DryRun: c.text["dry_run"] == "true"})
	}
	return invalidSuppliers(err, func(f suppliers.Fault) (api.Fault, string) {
		return api.Fault{Line: f.Line, Key: f.Field, Detail: f.Text}, fmt.Sprintf("line %d", f.Line)
	})
}

func (c *call) applyMappings(load complete.Load) (err error) {
	if load.Organisation, err = c.organisationID(); err != nil {
		return err
	}
	e, err := c.completions().Apply(c.ctx(), c.api.Accounts, c.who, load)
	if errors.Is(err, complete.ErrNoMapping) {
		return &api.Problem{Status: http.StatusNotFound, Type: "not-found", Detail: "nothing was changed: " + err.Error()}
	}
	if err != nil {
		return err
	}
	return c.reply(http.StatusOK, api.MappingLoadResult{Added: e.Added, Changed: e.Changed, Removed: e.Removed, Unchanged: e.Unchanged, DryRun: load.DryRun})
}
