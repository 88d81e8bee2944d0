package keyimport

import (
	"cmp"
	"slices"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/api"
)

// Report is the result of importing files. The counts cover the whole import, and the notes only this run.
type Report struct {
	api.ImportItem
	Ignored      int64        `json:"ignored"`
	Notes        []*NoteGroup `json:"notes"` // faults, warnings and ignored files, each by descending number of files
	FaultsListed int64        `json:"-"`     // the faulty files that Notes covers
}

// NoteGroup counts the files with one cause.
type NoteGroup struct {
	Code     string    `json:"code"`
	Address  string    `json:"address,omitempty"`
	Ignored  bool      `json:"ignored"`
	Warning  bool      `json:"warning"`
	Files    int64     `json:"files"`
	Examples []Example `json:"examples"`
	Remedy   string    `json:"remedy,omitempty"`

	lastRow int64
}

// rank orders the groups of a report.
func (g *NoteGroup) rank() int {
	switch {
	case g.Ignored:
		return 2
	case g.Warning:
		return 1
	}
	return 0
}

// Example is a file in a NoteGroup.
type Example struct {
	File   string `json:"file"`
	Detail string `json:"detail,omitempty"`
}

// Bounds on the report.
const (
	maxGroups   = 50 // further addresses share one group for each code
	maxExamples = 10
)

// otherAddresses is the address of such a shared group.
const otherAddresses = "(others)"

// noteList groups the notes of an import, which arrive in the order of their files.
type noteList struct {
	groups          []*NoteGroup
	faulty, lastRow int64 // the number of faulty files, and the last of them
}

func (l *noteList) add(n gateway.ImportNote, file Example) {
	if n.IsFault() && n.Row != l.lastRow {
		l.faulty, l.lastRow = l.faulty+1, n.Row
	}
	g := l.groupOf(n)
	if g.lastRow == n.Row {
		return
	}
	g.Files, g.lastRow = g.Files+1, n.Row
	if len(g.Examples) < maxExamples {
		file.Detail = cmp.Or(file.Detail, n.Detail)
		g.Examples = append(g.Examples, file)
	}
}

func (l *noteList) groupOf(n gateway.ImportNote) *NoteGroup {
	if i := slices.IndexFunc(l.groups, func(g *NoteGroup) bool { return g.Code == n.Code && g.Address == n.Address }); i >= 0 {
		return l.groups[i]
	}
	alike := 0 // warnings must not displace faults
	for _, g := range l.groups {
		if g.Warning == n.Warning {
			alike++
		}
	}
	if alike >= maxGroups && n.Address != "" && n.Address != otherAddresses {
		n.Address = otherAddresses
		return l.groupOf(n)
	}
	g := &NoteGroup{Code: n.Code, Address: n.Address, Ignored: n.Ignored, Warning: n.Warning, Remedy: n.Remedy}
	l.groups = append(l.groups, g)
	return g
}

func (l *noteList) report(im api.ImportItem) Report {
	slices.SortFunc(l.groups, func(a, b *NoteGroup) int {
		return cmp.Or(a.rank()-b.rank(), cmp.Compare(b.Files, a.Files), cmp.Compare(a.Code, b.Code),
			cmp.Compare(a.Address, b.Address))
	})
	ignored := im.Rows - (im.Added + im.Known + im.Differs + im.Expired + im.Faulty)
	return Report{ImportItem: im, Ignored: ignored, Notes: append([]*NoteGroup{}, l.groups...), FaultsListed: l.faulty}
}
