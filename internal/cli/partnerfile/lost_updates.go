package partnerfile

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/platform/display"
	"github.com/edigw/edigw/internal/transport/client"
	"github.com/edigw/edigw/partners"
)

// LostUpdates compares the changes that applying specs would make with the revisions made since the specs were
// exported. It describes the changes that would revert another user's change, and those to a value that both changed.
// A file that is not known to be based on the paused or held partner also reverts a change if it ends that state.
func LostUpdates(ctx context.Context, c *client.Client, specs []partners.Spec, changes partners.Changes) (undone, conflicts []string, err error) {
	for _, ch := range changes {
		i := slices.IndexFunc(specs, func(s partners.Spec) bool {
			return ch.Kind == "Partner" && s.Partner != nil && s.Partner.ID == ch.ID ||
				ch.Kind == "Organisation" && s.Organisation != nil && s.Organisation.ID == ch.ID
		})
		if i < 0 {
			continue
		}
		isOutdated := specs[i].Revision < ch.Revision-1
		if !isOutdated && !slices.ContainsFunc(ch.Fields, partners.FieldChange.EndsSafeguard) {
			continue
		}
		since, based, err := revisionsSince(ctx, c, ch.Kind, ch.ID, specs[i])
		if err != nil {
			return nil, nil, err
		}
		for _, f := range ch.Fields {
			first, last := changesTo(since, f.Key)
			if last == nil {
				if !based && f.EndsSafeguard() {
					undone = append(undone, fmt.Sprintf("partner %s: %s (to keep the current value, remove this key from the file)", ch.ID, f))
				}
				continue
			}
			line := fmt.Sprintf("%s %s: %s (changed in revision %d by %s at %s; the file is based on revision %d)",
				strings.ToLower(ch.Kind), ch.ID, f, last.Number, cmp.Or(last.By, "an unknown user"), display.Time(last.Applied), specs[i].Revision)
			if reverts(first.Before, f.Before, f.After) {
				undone = append(undone, line)
			} else {
				conflicts = append(conflicts, line)
			}
		}
	}
	return undone, conflicts, nil
}

// revisionsSince returns the revisions after the one that a spec was exported from, newest first. based is false if the
// spec names no revision, or one that is from another gateway or has been purged.
func revisionsSince(ctx context.Context, c *client.Client, kind, id string, of partners.Spec,
) (since []partners.Revision, based bool, err error) {
	if of.Revision == 0 {
		return nil, false, nil
	}
	path := "/partners/"
	if kind == "Organisation" {
		path = "/organisations/"
	}
	for query := (url.Values{}); ; {
		var page api.Page[partners.Revision]
		if _, err := c.Call(ctx, http.MethodGet, path+url.PathEscape(id)+"/revisions", query, nil,
			&page); err != nil {
			return nil, false, err
		}
		for _, r := range page.Items {
			switch {
			case r.Number == of.Revision && r.Applied.Equal(of.Applied):
				return since, true, nil
			case r.Number <= of.Revision:
				return nil, false, nil
			}
			since = append(since, r)
		}
		if page.Next == "" {
			return nil, false, nil
		}
		query.Set("cursor", page.Next)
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
