package web

import (
	"bytes"
	"crypto/sha256"
	"maps"
	"mime"
	"net/http"
	"slices"
	"strings"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/apiserver"
	"github.com/edigw/edigw/internal/format/guide"
	"github.com/edigw/edigw/internal/platform/textfile"
	"github.com/edigw/edigw/partners"
)

// guidesView is the tab with a partner's guides.
type guidesView struct {
	Types  []string
	Text   string // of the editor
	Trials []api.GuideTrial
	Seen   string // names the proposal that Trials is for
	Remove string // the message type whose guide is proposed for removal
}

func guidesOf(p partnersView) guidesView {
	return guidesView{Types: slices.Sorted(maps.Keys(p.Spec.Guides))}
}

func (v *visit) partnersGuides() error {
	return v.partnersTab("guides", func(p partnersView) (any, error) {
		view := guidesOf(p)
		view.Text = v.r.PostForm.Get("guide") // after a refusal; a link must not fill the editor
		if view.Text == "" {
			view.Text = p.Spec.Guides[v.field("edit")]
		}
		return view, nil
	})
}

// partnersChangeGuide shows what a guide or its removal would have changed, and saves only the proposal that was shown.
func (v *visit) partnersChangeGuide() error {
	p, err := v.partnersOpen()
	if err != nil {
		return err
	}
	if !p.Editable {
		return apiserver.KeptInFile(p.ID)
	}
	view := guidesOf(p)
	messageType, value := v.field("remove"), any(nil)
	if view.Remove = messageType; messageType == "" {
		given, err := v.partnersGiven("guide")
		if err != nil {
			return err
		}
		if given, err = textfile.Decode(given); err != nil {
			return apiserver.AsProblem(partners.Faults{{Line: 1, Column: 1, Text: err.Error()}}).About("guide")
		}
		view.Text = string(given)
		g, found := guide.Parse(view.Text)
		if g == nil {
			var faults partners.Faults
			for _, f := range found {
				faults = append(faults, partners.Fault{Line: f.Line, Column: f.Column, Key: f.Key, Text: f.Text})
			}
			return apiserver.AsProblem(faults).About("guide")
		}
		messageType, value = g.Message, view.Text
	}
	view.Seen = hexOf(sha256.Sum256([]byte(messageType + "\n" + strings.TrimSpace(view.Text))))
	if v.field("seen") == view.Seen {
		return v.partnersPatch(map[string]any{"guides": map[string]any{messageType: value}}, "guides")
	}
	if view.Trials, err = v.tryGuides(p.ID, map[string]string{messageType: view.Text}); err != nil {
		return err
	}
	p.Tab, p.Own = "guides", view
	return v.show("partner_guides", p)
}

func (v *visit) tryGuides(partner string, texts map[string]string) ([]api.GuideTrial, error) {
	if len(texts) == 0 {
		return nil, nil
	}
	result, err := post[api.TrialResult](v, at("partners", partner, "test"), api.Trial{Guides: texts})
	return result.Guides, err
}

// partnersDownloadGuide sends a guide as an HTML page for the partner, or as its file.
func (v *visit) partnersDownloadGuide() error {
	p, err := v.partnersOpen()
	if err != nil {
		return err
	}
	g, _ := guide.Parse(p.Spec.Guides[v.field("type")]) // its faults were reported when it was saved
	if g == nil {
		return objection(http.StatusNotFound, "guides.unknown")
	}
	body, mediaType, extension := bytes.NewBufferString(g.Text), "application/yaml", ".yaml"
	if v.field("format") != "yaml" {
		body, mediaType, extension = &bytes.Buffer{}, "text/html; charset=utf-8", ".html"
		if err := g.WritePage(body); err != nil {
			return err
		}
	}
	h := v.w.Header()
	h.Set("Content-Type", mediaType)
	h.Set("Content-Disposition", mime.FormatMediaType("attachment", map[string]string{"filename": p.ID + "-" + strings.ToLower(g.Message) + extension}))
	_, _ = body.WriteTo(v.w) // only a client that has left makes it fail
	return nil
}
