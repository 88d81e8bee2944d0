package web

import (
	"encoding/json"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/apiserver"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/partners"
)

// setupPages ask the questions whose defaults suit few installations. The answers are stored as settings of the
// organisation, which its partners inherit.
var setupPages = []Page{
	{Method: http.MethodGet, Path: "/setup", Role: accounts.Admin, do: (*visit).setupForm},
	{Method: http.MethodPost, Path: "/setup", Role: accounts.Admin, do: (*visit).setupSave, again: (*visit).setupForm},
}

const archiveYear, defaultArchiveYears, longestArchiveYears = int(partners.Year), 11, 15

// setupView is the organisation being set up. Its ID is empty if there is none yet.
type setupView struct {
	api.Organisation
	Organisations []api.Organisation
	Partners      []api.PartnerItem // of this organisation
}

// Archive returns the organisation's period for originals in days, or 0 if it has not set one. A period for payloads
// counts too, because earlier releases stored the answer there.
func (s setupView) Archive() int {
	if s.Configuration.Retention == nil {
		return 0
	}
	return int(max(s.Configuration.Retention.Windows["originals"], s.Configuration.Retention.Windows["payloads"]))
}

// ChecksPayments reports whether the organisation has payment checks on.
func (s setupView) ChecksPayments() bool { return s.Configuration.ChecksPayments() }

// ArchiveText describes the period for which originals are kept.
func (s setupView) ArchiveText() string { return archiveInWords(s.archiveInForce()) }

// archiveInForce is like Archive, but applies the default.
func (s setupView) archiveInForce() int {
	if r := s.Configuration.Retention; r != nil && r.Windows["originals"] > 0 {
		return s.Archive()
	}
	return max(s.Archive(), defaultArchiveYears*archiveYear)
}

// Approver returns the stored answer, "yes" or "no", or "" if the question has not been answered.
func (s setupView) Approver() string {
	switch {
	case s.Configuration.FourEyes == "off":
		return "no"
	case s.Archive() > 0:
		return "yes"
	}
	return ""
}

type archivePeriod struct{ Days, Text string }

// Periods returns the archive periods to choose from, including the current one.
func (s setupView) Periods() (periods []archivePeriod) {
	days := []int{int(partners.Defaults().Retention.Payloads)}
	for years := 1; years <= longestArchiveYears; years++ {
		days = append(days, years*archiveYear)
	}
	if current := s.Archive(); current > 0 && !slices.Contains(days, current) {
		days = append(days, current)
		slices.Sort(days)
	}
	for _, d := range days {
		periods = append(periods, archivePeriod{strconv.Itoa(d), archiveInWords(d)})
	}
	return periods
}

func archiveInWords(days int) string {
	if days%archiveYear == 0 {
		return sayCount("setup.years", days/archiveYear)
	}
	return sayCount("retention.days", days)
}

// setupOpen reads the organisation that the request names, or else the first one. A form for a new organisation
// stays one, even if another has been created since.
func (v *visit) setupOpen() (s setupView, err error) {
	if s.Organisations, err = getAll[api.Organisation](v, "/organisations"); err != nil {
		return s, err
	}
	id := v.field("organisation")
	if id == "" && (len(s.Organisations) == 0 || v.r.Method == http.MethodPost) {
		return s, nil
	}
	i := slices.IndexFunc(s.Organisations, func(o api.Organisation) bool { return id == "" || o.ID == id })
	if i < 0 {
		return s, objection(http.StatusNotFound, "setup.unknown", id)
	}
	s.Organisation = s.Organisations[i]
	all, err := getAll[api.PartnerItem](v, "/partners")
	s.Partners = slices.DeleteFunc(all, func(p api.PartnerItem) bool { return p.Organisation != s.ID })
	return s, err
}

func (v *visit) setupForm() error {
	v.sortFaults([]string{"our.name", "our.id", "our.identifiers", "archive", "our.payment_checks", "approver"})
	s, err := v.setupOpen()
	if err != nil {
		return err
	}
	return v.show("setup", s)
}

func (v *visit) setupSave() error {
	_, on, err := v.partnersDiff([]byte("---\n"))
	if err != nil {
		return err
	}
	s, err := v.setupOpen()
	if err != nil {
		return err
	}
	if s.ManagedBy == partners.ByFile {
		return apiserver.KeptInFile(s.ID)
	}
	d := &partnersDraft{visit: v}
	if s.ID == "" {
		if _, err := d.organisation(); err != nil {
			return err
		}
	}
	days, err := strconv.Atoi(v.field("archive"))
	switch {
	case err != nil || !slices.ContainsFunc(s.Periods(), func(p archivePeriod) bool { return p.Days == v.field("archive") }):
		d.wrong("archive", say("partners.needed"))
	case days < s.archiveInForce() && len(s.Partners) > 0: // this page has no preview of the purge
		d.wrong("archive", say("setup.archive.shorter"))
	}
	fourEyes, answered := map[string]string{"yes": "invoices", "no": "off"}[v.field("approver")]
	if !answered {
		d.wrong("approver", say("partners.needed"))
	}
	if len(d.faults) > 0 {
		return d.faults
	}
	o := s.Configuration
	if s.ID == "" {
		o = *d.specs[0].Organisation
	}
	o.FourEyes, o.Retention = fourEyes, withArchive(o.Retention, partners.Days(days))
	if _, err := v.applyOrganisation(o, on); err != nil {
		return err
	}
	notice := say("setup.saved", archiveInWords(days)) + " " + say("setup.saved."+v.field("approver"))
	if len(s.Partners) == 0 {
		return v.done("/partners/_new", notice)
	}
	exceptions, err := v.setupPartners(s.Partners, partners.Days(days), fourEyes)
	if err != nil {
		return err
	}
	return v.done(link("/setup", "organisation", o.ID), notice+exceptions)
}

// withArchive returns an organisation's retention with originals kept for the given period. A longer period for
// payloads would keep them beyond it, and is lowered.
func withArchive(old *partners.RetentionClass, days partners.Days) *partners.RetentionClass {
	r := partners.RetentionClass{Windows: map[string]partners.Days{}}
	if old != nil {
		r.AtLeast = old.AtLeast
		maps.Copy(r.Windows, old.Windows)
	}
	if r.Windows["originals"] = days; r.Windows["payloads"] > days {
		r.Windows["payloads"] = days
	}
	return &r
}

// setupPartners applies the dual approval answer to existing partners, if the form asks for that. It returns warnings
// that name the partners whose settings still differ from the answers.
func (v *visit) setupPartners(list []api.PartnerItem, days partners.Days, fourEyes string) (warnings string, err error) {
	var shorter, differing []string
	for _, item := range list {
		route := at("partners", item.ID)
		p, err := get[api.PartnerDetail](v, route)
		if err != nil {
			return "", err
		}
		var spec partners.PartnerSpec
		if err := json.Unmarshal(p.Configuration, &spec); err != nil {
			return "", err
		}
		if r := spec.Retention.Limited(); max(r.OriginalsDays(), r.Payloads) < days {
			shorter = append(shorter, p.ID)
		}
		switch {
		case spec.FourEyes == fourEyes:
		case p.ManagedBy == partners.ByFile || v.field("existing") == "":
			differing = append(differing, p.ID)
		default:
			if _, err := ask[any](v, http.MethodPatch, route, map[string]any{"four_eyes": fourEyes}, "If-Match", apiserver.ETag(p.Revision)); err != nil {
				return "", err
			}
		}
	}
	if len(shorter) > 0 {
		warnings += caution + say("setup.shorter", strings.Join(shorter, ", "))
	}
	if len(differing) > 0 {
		warnings += caution + say("setup.differing", strings.Join(differing, ", "))
	}
	return warnings, nil
}
