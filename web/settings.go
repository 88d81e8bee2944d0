package web

import "net/http"

// Setting is the effective value of one process setting.
type Setting struct {
	Key    string `json:"key"`
	Value  string `json:"value"`  // for a secret, only whether it is set
	Origin string `json:"origin"` // "flag", an environment variable ($NAME), the configuration file, or "default"
	Secret bool   `json:"secret,omitempty"`
}

// processSettings are those of the process that answers; another may have others.
type processSettings struct {
	Version  string    `json:"version"`
	Ingress  string    `json:"ingress_url"`
	Console  string    `json:"console_url"`
	Settings []Setting `json:"settings"`
}

func (c *call) showSettings() error {
	return c.reply(http.StatusOK, processSettings{c.api.Version, c.api.Front.URL(), c.api.ConsoleURL(), c.api.Settings()})
}
