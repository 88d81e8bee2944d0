package cli

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strconv"
)

type documentsAttachment struct {
	ID     string `arg:"" help:"Document ID."`
	Number int    `arg:"" optional:"" default:"1" help:"Attachment number, as listed by 'edigw documents show'."`
	connection
}

func (c *documentsAttachment) Run(a *app) (err error) {
	api, err := a.client(c.connection)
	if err != nil {
		return err
	}
	path := "/documents/" + url.PathEscape(c.ID) + "/attachments/" + strconv.Itoa(c.Number)
	resp, err := api.Do(a.ctx, http.MethodGet, path, nil, "", nil)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, resp.Body.Close()) }()
	if _, err := io.Copy(a.stdout, resp.Body); err != nil {
		return fmt.Errorf("the download was interrupted: %w; try again", err)
	}
	return nil
}
