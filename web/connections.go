package web

import (
	"net/http"
	"slices"
	"time"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/transport/source"
)

const (
	destinationPath = "/connections/destinations/{subscription}"
	sourcePath      = "/connections/sources/{source}"
	recordPath      = sourcePath + "/rejected/{record_id}"
)

var connectionPages = slices.Concat(
	[]Page{
		{Method: http.MethodGet, Path: "/connections", Role: accounts.Viewer, do: (*visit).connections},
		{Method: http.MethodPost, Path: destinationPath + "/backfill", Role: accounts.Admin, do: (*visit).backfill, again: (*visit).subscription},
		{Method: http.MethodPost, Path: destinationPath + "/remove", Role: accounts.Admin, do: destinations.remove, again: (*visit).subscription},
		{Method: http.MethodGet, Path: sourcePath, Role: accounts.Viewer, do: (*visit).source},
		{Method: http.MethodPost, Path: sourcePath, Role: accounts.Operator, do: (*visit).steerSource, again: (*visit).source},
		{Method: http.MethodPost, Path: sourcePath + "/remove", Role: accounts.Admin, do: sources.remove, again: (*visit).source},
		{Method: http.MethodGet, Path: recordPath + "/raw", Role: accounts.Viewer, do: (*visit).recordDownload},
		{Method: http.MethodPost, Path: recordPath + "/assign", Role: accounts.Operator, do: (*visit).assignMail, again: (*visit).mailPage},
		{Method: http.MethodGet, Path: recordPath, Role: accounts.Viewer, do: (*visit).mailPage},
		{Method: http.MethodPost, Path: recordPath + "/dismiss", Role: accounts.Operator, do: (*visit).dismissRecord, again: (*visit).source},
	},
	destinations.formPages("/connections/destinations/_new"), destinations.formPages(destinationPath+"/edit"),
	sources.formPages("/connections/sources/_new"), sources.formPages(sourcePath+"/edit"),
)

// connectionSettings are the process settings that the page of connections shows to administrators.
var connectionSettings = []string{"allow_targets", "export_dir", "hand_over_dir", "acknowledgement_dir", "send_dir", "secrets_dir"}

// MayConnect reports whether the user may configure sources and subscriptions, which can send amounts elsewhere.
func (s screen) MayConnect() bool { return s.May(accounts.Admin) && s.Who.SeesAmounts() }

func (v *visit) connections() (err error) {
	view := struct {
		Subscriptions                 []api.Subscription
		Sources                       []*source.Source
		Settings                      []api.Setting
		DestinationKinds, SourceKinds []string
	}{DestinationKinds: destinations.kinds, SourceKinds: sources.kinds}
	if view.Subscriptions, err = getAll[api.Subscription](v, "/subscriptions"); err != nil {
		return err
	}
	if view.Sources, err = getAll[*source.Source](v, "/sources"); err != nil {
		return err
	}
	if v.who.Role.AtLeast(accounts.Admin) {
		all, err := get[api.ProcessSettings](v, "/settings")
		if err != nil {
			return err
		}
		for _, key := range connectionSettings {
			setting := api.Setting{Key: key}
			if i := slices.IndexFunc(all.Settings, func(s api.Setting) bool { return s.Key == key }); i >= 0 {
				setting = all.Settings[i]
			}
			if key == "export_dir" { // its default depends on the database
				setting.Value = v.api.Connections.ExportDir()
			}
			if key == "hand_over_dir" && setting.Value == "" { // a folder subscription does the same job
				continue
			}
			view.Settings = append(view.Settings, setting)
		}
	}
	return v.show("connections", view)
}

func (v *visit) source() error {
	route := at("sources", v.param("source"))
	s, err := get[*source.Source](v, route)
	if err != nil {
		return err
	}
	rejected, err := get[api.Page[*source.Rejected]](v, v.filtered(route+"/rejected", "state"))
	if err != nil {
		return err
	}
	return v.show("source", struct {
		Source   *source.Source
		Rejected api.Page[*source.Rejected]
	}{s, rejected})
}

func (v *visit) steerSource() error {
	name := v.param("source")
	switch v.field("act") {
	case "pause":
		return v.errand(at("sources", name, "pause"), map[string]string{"reason": v.field("why")}, sources.home(name), say("source.paused"))
	case "resume":
		return v.errand(at("sources", name, "resume"), nil, sources.home(name), say("subscription.done.resume"))
	}
	return objection(http.StatusBadRequest, "error.form")
}

func (v *visit) backfill() error {
	name, body := v.param("subscription"), map[string]any{}
	if text := v.field("since"); text != "" {
		since, err := time.Parse(time.DateOnly, text)
		if err != nil {
			return objection(http.StatusUnprocessableEntity, "connection.backfill.bad_date").About("since")
		}
		body["since"] = since
	}
	result, err := post[api.BackfillResult](v, at("subscriptions", name, "backfill"), body)
	if err != nil {
		return err
	}
	if result.Queued == 0 {
		return v.done(destinations.home(name), say("connection.backfill.none"))
	}
	return v.done(destinations.home(name), sayCount("connection.backfill.done", result.Queued))
}

func (s *connectionSide) remove(v *visit) error {
	name := v.param(s.param)
	if _, err := ask[any](v, http.MethodDelete, at(s.route, name), nil); err != nil {
		return err
	}
	return v.done("/connections", say("connection.removed", name))
}
