package cli

import (
	"net/url"

	"github.com/edigw/edigw/internal/api"
)

type documentsPDF struct {
	documentRef
	SHA256 string `name:"sha256" placeholder:"DIGEST" help:"Digest of the PDF, if the document arrived in several (default: the first)."`
	connection
}

func (c *documentsPDF) Run(a *app) error {
	id, err := c.liveID(a, c.connection)
	if err != nil {
		return err
	}
	query := url.Values{}
	if c.SHA256 != "" {
		query.Set("sha256", c.SHA256)
	}
	return a.download(c.connection, api.Path("documents", id, "pdf"), query)
}
