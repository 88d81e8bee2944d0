package web

import (
	"net/http"
	"time"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/retention/purge"
)

// purgeSteps are steps apart: what goes, and what stays for a reason.
type purgeSteps struct {
	Go, Stay    []purge.Step
	Rows, Bytes int64 // that go
}

// PurgeSteps returns the data of the template "purge-steps".
func (screen) PurgeSteps(steps []purge.Step) (p purgeSteps) {
	for _, s := range steps {
		if s.Reason != "" {
			p.Stay = append(p.Stay, s)
		} else {
			p.Go, p.Rows, p.Bytes = append(p.Go, s), p.Rows+s.Rows, p.Bytes+s.Bytes
		}
	}
	return p
}

func (v *visit) purgeRuns() error {
	standing, err := get[api.PurgeStatus](v, "/retention/status")
	if err != nil {
		return err
	}
	runs, err := get[api.Page[purge.Report]](v, v.filtered("/retention/runs?limit=20"))
	if err != nil {
		return err
	}
	archive, err := get[api.ArchiveStatus](v, "/archive")
	if err != nil {
		return err
	}
	return v.show("purge", struct {
		api.PurgeStatus
		Runs    api.Page[purge.Report]
		Archive api.ArchiveStatus
	}{standing, runs, archive})
}

func (v *visit) purgeRun() error {
	run, err := get[*purge.Report](v, at("retention", "runs", v.param("run_id")))
	if err != nil {
		return err
	}
	return v.show("purge_run", run)
}

// purgePreviewLasts is how long a preview stands for what a purge would remove.
const purgePreviewLasts = 5 * time.Minute

// previewPurge answers a form, not a link: it reads all that is due.
func (v *visit) previewPurge() error {
	foreseen, err := get[*purge.Foreseen](v, "/retention/preview")
	if err != nil {
		return err
	}
	return v.show("purge_preview", struct {
		*purge.Foreseen
		Shown string
	}{foreseen, time.Now().UTC().Format(time.RFC3339)})
}

// beginPurge wants a recent preview, or the word that none is wanted.
func (v *visit) beginPurge() error {
	if previewed := v.field("previewed"); previewed != "never" {
		if shown, err := time.Parse(time.RFC3339, previewed); err != nil || time.Since(shown).Abs() > purgePreviewLasts {
			return v.previewPurge()
		}
	}
	run, err := post[*purge.Report](v, "/retention/purge", nil)
	if err != nil {
		return err
	}
	return v.done(at("retention", "runs", run.ID), "")
}

func (v *visit) legalHolds() error {
	return showQueue[dedup.LegalHold](v, "retention_holds", "/retention/holds")
}

func (v *visit) addLegalHold() error {
	if blank := v.blank("message_id", "reason"); len(blank) > 0 {
		return objection(http.StatusUnprocessableEntity, "holds.unfilled").About(blank...)
	}
	return v.errand("/retention/holds", api.LegalHoldRequest{Partner: v.field("for"),
		MessageID: v.field("message_id"), Reason: v.field("reason")}, "/retention/holds", say("holds.add.done"))
}

func (v *visit) endLegalHold() error {
	return v.errand("/retention/holds/end", api.LegalHoldRequest{Partner: v.field("of"),
		MessageID: v.r.PostForm.Get("key"), Reason: v.field("why")}, "/retention/holds", say("holds.end.done"))
}
