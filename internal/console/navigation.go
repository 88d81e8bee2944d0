package console

import (
	"slices"
	"strings"

	"github.com/edigw/edigw/accounts"
)

// section is a link in the navigation, or one of the tabs under such a link.
type section struct {
	Name, Path, Icon string
	Key              string        // the shortcut is g, then this key
	Role             accounts.Role // minimum role; if empty, every user sees the link
	Current          bool

	also []string  // other path prefixes that belong to the section
	tabs []section // the section's pages, if it has several
}

// navigationGroup lists the sections that serve one job. The first group has no name.
type navigationGroup struct {
	Name     string
	Sections []section
}

var navigation = []navigationGroup{
	{"", []section{
		{Name: "overview", Path: "/", Icon: "overview", Key: "o"},
	}},
	{"review", []section{
		{Name: "drift", Path: "/drift", Icon: "drift", Key: "d"},
		{Name: "failures", Path: "/failures", Icon: "alert", tabs: []section{
			{Name: "failures", Path: "/failures", Key: "f"},
			{Name: "deadletters", Path: "/deadletters", Key: "l"},
			{Name: "gaps", Path: "/gaps"},
		}},
	}},
	{"traffic", []section{
		{Name: "messages", Path: "/messages", Icon: "message", Key: "m", also: []string{"/deliveries"}},
		{Name: "documents", Path: "/documents", Icon: "document", Key: "i"},
		{Name: "sent", Path: "/sent", Icon: "send", Key: "e"},
		{Name: "outbox", Path: "/outbox", Icon: "outbox", tabs: []section{
			{Name: "outbox", Path: "/outbox", Key: "b"},
			{Name: "acknowledgements", Path: "/acknowledgements", Key: "k"},
		}},
	}},
	{"configure", []section{
		{Name: "partners", Path: "/partners", Icon: "partners", Key: "p"},
		{Name: "connections", Path: "/connections", Icon: "plug", Key: "c"},
		{Name: "organisation", Path: "/organisation", Icon: "organisation", Key: "n", also: []string{"/setup"}},
		{Name: "retention", Path: "/retention", Icon: "archive", Key: "r"},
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
	for _, x := range sections {
		if x.Role == "" || s.May(x.Role) {
			x.Current = x.contains(s.visit.r.URL.Path)
			list = append(list, x)
		}
	}
	return list
}

// Navigation returns the groups of sections that the user may open.
func (s screen) Navigation() (groups []navigationGroup) {
	for _, g := range navigation {
		groups = append(groups, navigationGroup{g.Name, s.allowed(g.Sections)})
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
