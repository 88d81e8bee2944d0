package web

import (
	"net/http"
	"strings"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/apiserver"
)

func (v *visit) deadLetters() error {
	q, err := queueOf[api.DeadLetter](v, "/deadletters", "message_id")
	if err != nil {
		return err
	}
	var reasons []string
	for _, r := range gateway.DecisionReasons {
		reasons = append(reasons, r.Code)
	}
	return v.show("deadletters", struct {
		queueView[api.DeadLetter]
		Action          string
		Chosen, Reasons []string
	}{q, v.sameView("/deadletters"), v.r.PostForm["letter"], reasons})
}

// lettersTreated is what came of a replay or a discard, or would.
type lettersTreated struct {
	Act, Action  string
	Dry          bool
	Results      []api.ReplayResult
	Letters      []string // those that were not refused, as the form names them
	Posted, Dead int
}

// treatDeadLetters replays or discards those that the form names by partner, digest
// and key. It is a dry run unless it comes from the page that showed one.
func (v *visit) treatDeadLetters() error {
	t := lettersTreated{Act: v.field("act"), Action: v.sameView("/deadletters"), Dry: v.field("confirmed") != "true"}
	chosen, body := v.r.PostForm["letter"], map[string]any{"dry_run": t.Dry}
	switch t.Act {
	case "replay":
	case "discard":
		if v.field("reason") == "" || v.field("reason") == "other" && v.field("note") == "" {
			return objection(http.StatusUnprocessableEntity, "letters.no_reason").About(v.blank("reason", "note")[0])
		}
		body["reason"], body["note"] = v.field("reason"), v.field("note")
	default:
		return objection(http.StatusBadRequest, "error.form")
	}
	if len(chosen) == 0 || len(chosen) > apiserver.MaxLetters {
		return objection(http.StatusUnprocessableEntity, "letters.none_chosen", apiserver.MaxLetters).About("letter")
	}
	return v.treatLetters(t, at("deadletters", t.Act), chosen, body)
}

// reEvaluate judges the content again that a message's page shows, as a dry run first.
func (v *visit) reEvaluate() error {
	partner, key, digest := v.param("partner"), v.param("message_id"), v.field("sha256")
	t := lettersTreated{Act: "re-evaluate", Action: link(at("messages", partner, key), "sha256", digest), Dry: v.field("confirmed") != "true"}
	if trail, ok := v.formTrail(); ok {
		t.Action = link(t.Action, trailParameter, trail)
	}
	return v.treatLetters(t, "/messages/re-evaluate", []string{partner + " " + digest + " " + key}, map[string]any{"dry_run": t.Dry})
}

func (v *visit) treatLetters(t lettersTreated, route string, chosen []string, body map[string]any) error {
	var list []map[string]string
	for _, name := range chosen {
		parts := strings.SplitN(name, " ", 3)
		if len(parts) != 3 {
			return objection(http.StatusBadRequest, "error.form")
		}
		list = append(list, map[string]string{"partner": parts[0], "payload_sha256": parts[1], "message_id": parts[2]})
	}
	body["letters"] = list
	results, err := post[api.Page[api.ReplayResult]](v, route, body)
	if err != nil {
		return err
	}
	t.Results = results.Items
	for i, r := range t.Results {
		if r.Replayed != nil {
			t.Letters, t.Posted, t.Dead = append(t.Letters, chosen[i]), t.Posted+r.Posted, t.Dead+r.Dead
		}
	}
	if _, fromQueue := v.trail(); fromQueue && !t.Dry && t.Dead == 0 && len(t.Letters) == len(chosen) {
		notice := wordOf("queue.letters", t.Act)
		if t.Posted > 0 {
			notice = sayCount("letters.posted", t.Posted)
		}
		return v.decided(t.Action, notice)
	}
	return v.show("deadletters_result", t)
}
