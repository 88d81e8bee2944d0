package cli

import (
	"encoding/json"
	"fmt"
	"net/http"
	"time"

	"github.com/edigw/edigw/internal/display"
	"github.com/edigw/edigw/partners"
	"github.com/edigw/edigw/purge"
)

// previewFiles tells of each partner that YAML files would give other windows what a purge
// would do as it is, and what it would do then.
func previewFiles(a *app, c *retentionPreview) error {
	api, specs, err := a.partnersOf(c.connection, c.File)
	if err != nil {
		return err
	}
	api.SetResponseTimeout(2*purge.PreviewEnds + 30*time.Second)
	answer, err := a.sendPartners(api, specs, http.MethodPost, "/retention/preview", "")
	if err != nil {
		return err
	}
	if c.Output == "json" {
		return a.rawJSON(answer.body)
	}
	var p struct {
		At       time.Time
		Partners []struct {
			Partner   string
			Class     string
			Fields    []partners.FieldChange
			Now, Then []purge.Step
		}
	}
	if err := json.Unmarshal(answer.body, &p); err != nil {
		return fmt.Errorf("the answer is not what this version expects: %w; are client and gateway of the same version?", err)
	}
	if len(p.Partners) == 0 {
		_, err := fmt.Fprintln(a.stdout, "No partner that there is would have other windows.")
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
			heading += ", of class " + ch.Class
		}
		if _, err := fmt.Fprintln(a.stdout, heading); err != nil {
			return err
		}
		for _, f := range ch.Fields {
			if _, err := fmt.Fprintln(a.stdout, "  retention."+display.Printable(f.String())); err != nil {
				return err
			}
		}
		if err := tellBoth(a, p.At, ch.Now, ch.Then); err != nil {
			return err
		}
	}
	return nil
}

// tellBoth tells what a purge would do by the windows in force, and by others.
func tellBoth(a *app, at time.Time, now, then []purge.Step) error {
	if _, err := fmt.Fprintf(a.stdout, "A purge at %s would do this by the windows in force:\n", clock(at)); err != nil {
		return err
	}
	if err := tellSteps(a, now); err != nil {
		return err
	}
	if _, err := fmt.Fprint(a.stdout, "\nand this by the windows asked for, when their grace has passed:\n"); err != nil {
		return err
	}
	return tellSteps(a, then)
}
