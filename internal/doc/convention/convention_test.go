package convention

import (
	"fmt"
	"testing"

	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/doc/roles"
)

// storedInvoice returns a BDEW invoice of 1 January as the releases stored it.
func storedInvoice() *model.Document {
	date := func(qualifier, role string) model.Date {
		d, _ := model.ParseDate("202612312300+00", "303") // it is valid
		d.Qualifier, d.Role = qualifier, role
		return d
	}
	return &model.Document{Class: model.ClassInvoice, MessageType: "INVOIC D.06A 2.8e", Number: "N1", IssueDate: "2026-12-31",
		Detail: model.Detail{Dates: []model.Date{date("137", "issue"), date("156", "")},
			References: []model.Reference{{Qualifier: "AAU", Number: "7"}},
			Unmapped:   []model.Unmapped{{Path: "LOC", Value: "172+5011::293"}}}}
}

func TestStoredInvoiceGetsTheCurrentRolesOnce(t *testing.T) {
	d := storedInvoice()
	for range 2 {
		Reapply(d, nil)
		h := d.Detail
		got := fmt.Sprintln(d.IssueDate, h.Dates[1].Role, h.Dates[1].Value, h.References[0].Role, h.References[1].Number, len(h.References))
		if want := "2027-01-01 period_end 2026-12-31 delivery_note 5011 2\n"; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestExportGetsTheLocalDay(t *testing.T) {
	if day := Localised(storedInvoice()).IssueDate; day != "2027-01-01" {
		t.Errorf("issued on %s", day)
	}
}

func TestRoleThatThePartnerRemovedStaysRemoved(t *testing.T) {
	set, _ := roles.New(roles.Automatic, roles.Settings{roles.References: {"AAU": roles.None}})
	d := storedInvoice()
	if Reapply(d, set); d.Detail.References[0].Role != "" {
		t.Errorf("got %+v", d.Detail.References[0])
	}
}

func TestNewYearsInvoiceKeepsItsFormerKey(t *testing.T) {
	d := storedInvoice()
	stored, g := d.GuardKey(), guideOf(d.MessageType, model.FormatEDIFACT, nil)
	d.IssueDate = ""
	model.SetIssueDate(d, Localise(d.Detail.Dates[0], &g))
	p := d.Profile()
	if former, differs := p.FormerKey(); d.IssueDate != "2027-01-01" || !differs || former != stored {
		t.Errorf("issued on %s; the former key is %x, want %x", d.IssueDate, former, stored)
	}
}
