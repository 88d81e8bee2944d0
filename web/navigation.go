package web

import (
	"slices"
	"strings"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/store/accounts"
)

// section is a link in the navigation, or one of the tabs under such a link.
type section struct {
	Name, Path, Icon string
	Key              string        // the shortcut is g, then this key
	Role             accounts.Role // minimum role; if empty, every user sees the link
	Current          bool
	Count            int    // the number of items that need attention
	Tone             string // of the count

	also   []string  // other path prefixes that belong to the section
	counts []string  // the kinds of queue item that Count includes
	tabs   []section // the section's pages, if it has several

	shown func(*visit) bool // nil means always
}

// navigationGroup lists the sections that serve one job. The first group is the daily work, and has no name.
type navigationGroup struct {
	Name     string
	Sections []section
	Open     bool // a named group is collapsed, unless it has the current page or the user is an administrator
}

func withPayables(v *visit) bool    { return v.anyChecksPayments() }
func withoutPayables(v *visit) bool { return !v.anyChecksPayments() }

var navigation = []navigationGroup{
	{Sections: []section{
		{Name: "overview", Path: "/", Icon: "overview", Key: "o"},
		{Name: "work_queue", Path: "/queue", Icon: "queue", Key: "q", counts: api.QueueKinds, also: []string{"/drift"}},
		{Name: "invoices", Path: "/invoices", Icon: "approval", Key: "i", also: []string{"/search"}, shown: withPayables},
		{Name: "documents", Path: "/documents", Icon: "document", Key: "i", also: []string{"/search"}, shown: withoutPayables},
		{Name: "prevented_report", Path: "/reports/prevented", Icon: "shield", Key: "v"},
	}},
	{Name: "traffic", Sections: []section{
		{Name: "messages", Path: "/messages", Icon: "message", Key: "m", also: []string{"/deliveries"}},
		{Name: "documents", Path: "/documents", Icon: "document", shown: withPayables},
		{Name: "sent", Path: "/sent", Icon: "send", Key: "e"},
		{Name: "outbox", Path: "/outbox", Icon: "outbox", tabs: []section{
			{Name: "outbox", Path: "/outbox", Key: "b"},
			{Name: "acknowledgements", Path: "/acknowledgements", Key: "k"},
		}},
		{Name: "failures", Path: "/failures", Icon: "alert", counts: []string{api.QueueFailure}, tabs: []section{
			{Name: "failures", Path: "/failures", Key: "f"},
			{Name: "deadletters", Path: "/deadletters", Key: "l"},
			{Name: "gaps", Path: "/gaps"},
		}},
	}},
	{Name: "setup", Sections: []section{
		{Name: "partners", Path: "/partners", Icon: "partners", Key: "p"},
		{Name: "suppliers", Path: "/suppliers", Icon: "bank", Role: accounts.Operator, shown: withPayables, tabs: []section{
			{Name: "suppliers", Path: "/suppliers"},
			{Name: "mappings", Path: "/mappings"},
			{Name: "standing_releases", Path: standingPath},
		}},
		{Name: "erp", Path: "/erp", Icon: "organisation", shown: withPayables},
		{Name: "connections", Path: "/connections", Icon: "plug", Key: "c"},
		{Name: "organisation", Path: "/organisation", Icon: "organisation", Key: "n", also: []string{"/setup"}},
		{Name: "retention", Path: "/retention/partners", Icon: "archive", Key: "r", also: []string{"/retention"}},
		{Name: "administration", Path: "/users", Icon: "settings", Role: accounts.Admin, tabs: []section{
			{Name: "users", Path: "/users", Key: "u"},
			{Name: "tokens", Path: "/tokens", Key: "t"},
			{Name: "audit", Path: "/audit", Key: "a"},
			{Name: "settings", Path: "/settings", Key: "s"},
		}},
	}},
}

// contains reports whether the page at path belongs to the section or to one of its tabs.
func (x section) contains(path string) bool {
	under := func(prefix string) bool { return path == prefix || strings.HasPrefix(path, prefix+"/") }
	return under(x.Path) || slices.ContainsFunc(x.also, under) ||
		slices.ContainsFunc(x.tabs, func(tab section) bool { return tab.contains(path) })
}

// allowed returns the sections that the user may open, and marks the one that contains the current page.
func (s screen) allowed(sections []section) (list []section) {
	path := s.visit.r.URL.Path
	if d, ok := s.Data.(documentView); ok && d.Invoice != nil {
		path = "/invoices"
	} else if s.Name == "payment_checks_off" {
		path = "/organisation"
	} else if s.Name == "subscription" { // its released URL is under /outbox
		path = "/connections"
	}
	for _, x := range sections {
		if (x.Role == "" || s.May(x.Role)) && (x.shown == nil || x.shown(s.visit)) {
			x.Current = x.contains(path)
			list = append(list, x)
		}
	}
	return list
}

// Navigation returns the groups of sections that the user may open, with their counts.
func (s screen) Navigation() (groups []navigationGroup) {
	summary := s.visit.navigationCounts()
	for _, g := range navigation {
		sections := s.allowed(g.Sections)
		for i := range sections {
			x := &sections[i]
			for _, kind := range x.counts {
				x.Count += summary.Counts[kind]
			}
			if x.Path == "/queue" {
				if x.Tone = "info"; summary.Critical > 0 {
					x.Tone = "bad"
				}
			}
		}
		open := s.May(accounts.Admin) || slices.ContainsFunc(sections, func(x section) bool { return x.Current })
		groups = append(groups, navigationGroup{g.Name, sections, open})
	}
	return groups
}

// Tabs returns the pages of the current section.
func (s screen) Tabs() []section {
	for _, g := range navigation {
		for _, x := range s.allowed(g.Sections) {
			if x.Current {
				return s.allowed(x.tabs)
			}
		}
	}
	return nil
}

// Shortcuts returns the sections and tabs that the user can open by keyboard.
func (s screen) Shortcuts() (list []section) {
	for _, g := range navigation {
		for _, x := range s.allowed(g.Sections) {
			list = append(append(list, x), s.allowed(x.tabs)...)
		}
	}
	return slices.DeleteFunc(list, func(x section) bool { return x.Key == "" })
}
