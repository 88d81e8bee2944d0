package cli

import "github.com/edigw/edigw/internal/api"

type documentsAttachment struct {
	documentRef
	Number int `arg:"" optional:"" default:"1" help:"Attachment number, as listed by 'edigw documents show'."`
	connection
}

func (c *documentsAttachment) Run(a *app) error {
	id, err := c.liveID(a, c.connection)
	if err != nil {
		return err
	}
	return a.download(c.connection, api.Path("documents", id, "attachments", c.Number), nil)
}
