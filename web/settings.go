package web

import "net/http"

// Setting is one of the process, as it holds.
type Setting struct {
	Key    string `json:"key"`
	Value  string `json:"value"`  // of a secret only that there is one
	Origin string `json:"origin"` // flag, $NAME, the file, or default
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
