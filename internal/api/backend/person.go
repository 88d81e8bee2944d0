package backend

import (
	"maps"
	"slices"

	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/store/approval"
)

// PersonOf returns a caller as the rule of dual approval sees them.
func PersonOf(who accounts.Identity) approval.Person {
	p := approval.Person{Name: who.Person}
	for _, name := range slices.Sorted(maps.Keys(who.Makers)) {
		p.Makers = append(p.Makers, approval.Maker{Name: name, At: who.Makers[name], Machine: name == accounts.Local})
	}
	return p
}
