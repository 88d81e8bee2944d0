package roles

import (
	"regexp"
	"time"
	_ "time/tzdata" // a container may have no zone database

	"github.com/edigw/edigw/edi"
)

// bdew is the INVOIC of the German electricity and gas market (EDI@Energy message implementation guide 2.8e). NAD+MS and
// MR have no role here, because their meaning depends on whether the invoice is self-billed.
var bdew = Profile{
	Name: "bdew",
	For:  "German energy: BDEW INVOIC",
	By:   "INVOIC D.06A with a version, such as 2.8e, as its association code",
	says: func(_ string, t *edi.MessageType) bool {
		return t.Release == "06A" && t.Type == "INVOIC" && bdewVersion.MatchString(t.AssociationCode)
	},
	zone: mustLoadZone("Europe/Berlin"),
	EDIFACT: Entries{
		Dates: {
			{"203", "delivery", 1}, // the day of a one-off service
		},
		Amounts: {
			{"Z01", "information", 1}, // the line's share of the municipal rebate
		},
		Totals: {
			{"Z01", "prepaid", 20}, // the municipal rebate is deducted after tax, together with MOA+113
		},
		Quantities: {
			{"136", "duration", 1},
			{"Z17", "factor", 1},
		},
	},
}

var bdewVersion = regexp.MustCompile(`^\d\.\d+[a-zA-Z]?$`)

func mustLoadZone(name string) *time.Location {
	zone, err := time.LoadLocation(name)
	if err != nil {
		panic(err) // the database is embedded
	}
	return zone
}
