package api

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/api/locale"
	"github.com/edigw/edigw/internal/inbound/later"
)

// DescribeNames returns a sentence that names the documents of a decision, or none if it covers no document.
func DescribeNames(n gateway.Names) []string {
	if len(n.Covered) == 0 {
		return nil
	}
	return []string{locale.Count("drift.effect.names", len(n.Covered), ListNames(n))}
}

// ListNames lists documents with their issuers, as in "B-1, B-2 from Mill; 815 from Forge".
func ListNames(n gateway.Names) string {
	var groups, numbers []string
	for i, d := range n.Covered {
		numbers = append(numbers, shortNumber(d.Number))
		if i+1 < len(n.Covered) && n.Covered[i+1].Issuer == d.Issuer {
			continue
		}
		group := strings.Join(numbers, ", ")
		if d.Issuer != "" {
			group = locale.Say("drift.subject", group, fmt.Sprintf("%.40s", d.Issuer))
		}
		groups = append(groups, group)
		numbers = nil
	}
	return andOthers(strings.Join(groups, "; "), n)
}

// ListNumbers is like ListNames without the issuers.
func ListNumbers(n gateway.Names) string {
	var numbers []string
	for _, d := range n.Covered {
		numbers = append(numbers, shortNumber(d.Number))
	}
	return andOthers(strings.Join(numbers, ", "), n)
}

func andOthers(list string, n gateway.Names) string {
	if n.CoveredOmitted {
		return locale.Say("drift.names.more", list)
	}
	return list
}

// shortNumber cuts a number at the length of BGM 1004 in current directories.
func shortNumber(number string) string {
	return cmp.Or(fmt.Sprintf("%.70s", number), locale.Say("drift.names.unnumbered"))
}

// DescribeLater says what a message that followed a drift was, and what became of it.
func DescribeLater(m later.Message) string {
	return locale.Say("drift.later.message", shortNumber(m.Number),
		locale.Word("drift.later.purpose", m.Purpose), locale.Word("drift.later.action", m.Action))
}
