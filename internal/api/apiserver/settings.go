package apiserver

import (
	"net/http"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/store/accounts"
)

var settingsRoutes = []Route{{
	Method: http.MethodGet, Path: "/settings", Role: accounts.Admin, amounts: noAmounts,
	id: "showSettings", do: (*call).showSettings,
	summary:  "Get the version and settings of the gateway process that handles the request",
	response: ok[api.ProcessSettings]("All settings and where each value comes from"),
}}

func (c *call) showSettings() error {
	return c.reply(http.StatusOK, api.ProcessSettings{Version: c.api.Version, Ingress: c.api.Front.URL(),
		Console: c.api.ConsoleURL(), Settings: c.api.Settings()})
}
