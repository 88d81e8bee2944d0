package cli

import (
	"net/url"

	"github.com/edigw/edigw/internal/api"
)

type documentsPDF struct {
	ID     string `arg:"" help:"Document ID."`
	SHA256 string `name:"sha256" placeholder:"DIGEST" help:"Digest of the PDF, if the document arrived in several (default: the first)."`
	connection
}

func (c *documentsPDF) Run(a *app) error {
	query := url.Values{}
	if c.SHA256 != "" {
		query.Set("sha256", c.SHA256)
	}
	return a.download(c.connection, api.Path("documents", c.ID, "pdf"), query)
}
