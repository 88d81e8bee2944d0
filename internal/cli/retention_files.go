package cli

import (
	"encoding/json"
	"fmt"
	"net/http"
	"time"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/platform/display"
	"github.com/edigw/edigw/internal/retention/purge"
)

// previewFiles compares the current and the proposed purge for each partner whose retention the files would change.
func previewFiles(a *app, c *retentionPreview) error {
	gw, specs, err := a.partnersOf(c.connection, c.File)
	if err != nil {
		return err
	}
	gw.SetResponseTimeout(2*purge.PreviewEnds + 30*time.Second)
	answer, err := a.sendPartners(gw, specs, http.MethodPost, "/retention/preview", "")
	if err != nil {
		return err
	}
	if c.Output == "json" {
		return a.rawJSON(answer.body)
	}
	var p api.RetentionChanges
	if err := json.Unmarshal(answer.body, &p); err != nil {
		return fmt.Errorf("cannot decode the response: %w; check that the client and the gateway are the same version", err)
	}
	if len(p.Partners) == 0 {
		_, err := fmt.Fprintln(a.stdout, "The files do not change the retention of any existing partner.")
		return err
	}
	for i, ch := range p.Partners {
		if i > 0 {
			if _, err := fmt.Fprintln(a.stdout); err != nil {
				return err
			}
		}
		heading := "partner " + ch.Partner
		if ch.Class != "" {
			heading += ", class " + ch.Class
		}
		if _, err := fmt.Fprintln(a.stdout, heading); err != nil {
			return err
		}
		for _, f := range ch.Fields {
			if _, err := fmt.Fprintln(a.stdout, "  retention."+display.Printable(f.String())); err != nil {
				return err
			}
		}
		warnOfLimit(a, ch.Set)
		if err := printPreviews(a, display.Time(p.At), ch.Now, ch.Then); err != nil {
			return err
		}
	}
	return nil
}

// printPreviews prints a purge preview for the current and the proposed retention.
func printPreviews(a *app, at string, now, then []purge.Step) error {
	if _, err := fmt.Fprintf(a.stdout, "Preview of a purge at %s with the current retention:\n", at); err != nil {
		return err
	}
	if err := printSteps(a, now); err != nil {
		return err
	}
	if _, err := fmt.Fprint(a.stdout, "\nWith the proposed retention, after its grace period:\n"); err != nil {
		return err
	}
	return printSteps(a, then)
}
