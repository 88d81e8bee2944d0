package apiserver

import (
	"net/http"

	"github.com/edigw/edigw/internal/api"
)

func (c *call) showSettings() error {
	return c.reply(http.StatusOK, api.ProcessSettings{Version: c.api.Version, Ingress: c.api.Front.URL(), Console: c.api.ConsoleURL(), Settings: c.api.Settings()})
}
