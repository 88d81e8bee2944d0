package cli

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/client"
	"github.com/edigw/edigw/internal/display"
	"github.com/edigw/edigw/partners"
)

// checkLostUpdates detects lost updates. If an exported file is applied after others have changed the partner, its old values
// would silently revert their changes. undone fails in that case and names who changed what, unless overwrite is set.
// A value that both sides changed is reported, and the file wins.
func (a *app) checkLostUpdates(c *client.Client, specs []partners.Spec, changes partners.Changes, overwrite bool) error {
	var undone, conflicts []string
	for _, ch := range changes {
		i := slices.IndexFunc(specs, func(s partners.Spec) bool {
			return s.Revision > 0 && s.Revision < ch.Revision-1 &&
				(ch.Kind == "Partner" && s.Partner != nil && s.Partner.ID == ch.ID || ch.Kind == "Organisation" &&
					s.Organisation != nil && s.Organisation.ID == ch.ID)
		})
		if i < 0 {
			continue
		}
		since, err := a.revisionsSince(c, ch.Kind, ch.ID, specs[i])
		if err != nil {
			return err
		}
		for _, f := range ch.Fields {
			first, last := changesTo(since, f.Key)
			if last == nil {
				continue
			}
			line := fmt.Sprintf("%s %s: %s (changed in revision %d by %s at %s; the file is based on revision %d)",
				strings.ToLower(ch.Kind), ch.ID, f, last.Number, authorName(last.By), formatTime(last.Applied), specs[i].Revision)
			if reverts(first.Before, f.Before, f.After) {
				undone = append(undone, line)
			} else {
				conflicts = append(conflicts, line)
			}
		}
	}
	if len(undone) > 0 && !overwrite {
		return errors.New("nothing was changed: the file would revert changes made after it was exported\n  " + display.PrintableLines(strings.Join(undone, "\n  ")) +
			"\nexport the file again and repeat your edit, or use --overwrite")
	}
	for _, line := range append(undone, conflicts...) {
		a.progress("overwritten: %s", display.Printable(line))
	}
	return nil
}

// revisionsSince returns the revisions after the one that a spec was exported from, newest first. It returns none if
// that revision is from another gateway or has been purged.
func (a *app) revisionsSince(c *client.Client, kind, id string, of partners.Spec) ([]partners.Revision, error) {
	path := "/partners/"
	if kind == "Organisation" {
		path = "/organisations/"
	}
	var since []partners.Revision
	for cursor := ""; ; {
		var page api.Page[partners.Revision]
		if _, err := c.Call(a.ctx, http.MethodGet, path+url.PathEscape(id)+"/revisions", filters("cursor", cursor), nil,
			&page); err != nil {
			return nil, err
		}
		for _, r := range page.Items {
			switch {
			case r.Number == of.Revision && r.Applied.Equal(of.Applied):
				return since, nil
			case r.Number <= of.Revision:
				return nil, nil
			}
			since = append(since, r)
		}
		if cursor = page.Next; cursor == "" {
			return nil, nil
		}
	}
}

// changesTo returns the earliest change to key and the latest revision that changed it, or a nil revision if there is
// none. since is ordered newest first.
func changesTo(since []partners.Revision, key string) (first partners.FieldChange, last *partners.Revision) {
	for i, r := range since {
		for _, f := range r.Fields {
			if f.Key != key {
				continue
			}
			if first = f; last == nil {
				last = &since[i]
			}
		}
	}
	return first, last
}

// reverts reports whether after reverts the change from base to now. For a list, that means dropping an added item or
// restoring a removed one.
func reverts(base, now, after string) bool {
	if after == base {
		return true
	}
	was, is, will := items(base), items(now), items(after)
	if was == nil || is == nil || will == nil {
		return false
	}
	for _, item := range is {
		if !slices.Contains(was, item) && !slices.Contains(will, item) {
			return true
		}
	}
	return slices.ContainsFunc(was, func(item string) bool { return !slices.Contains(is, item) && slices.Contains(will, item) })
}

// items returns the items of a JSON list. Empty text is an empty list, and any other value gives nil.
func items(text string) []string {
	list := []json.RawMessage{}
	if text != "" && json.Unmarshal([]byte(text), &list) != nil {
		return nil
	}
	words := []string{}
	for _, item := range list {
		words = append(words, string(item))
	}
	return words
}

func authorName(by string) string {
	if by == "" {
		return "an unknown user"
	}
	return by
}
