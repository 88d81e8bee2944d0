package cli

import "github.com/edigw/edigw/internal/api"

type documentsAttachment struct {
	ID     string `arg:"" help:"Document ID."`
	Number int    `arg:"" optional:"" default:"1" help:"Attachment number, as listed by 'edigw documents show'."`
	connection
}

func (c *documentsAttachment) Run(a *app) error {
	return a.download(c.connection, api.Path("documents", c.ID, "attachments", c.Number), nil)
}
