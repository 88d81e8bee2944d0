package roles

import (
	"strings"

	"github.com/edigw/edigw/edi"
)

// edifactD96A is the plain directory of the 1990s, used without a named guide. It reads like the base table; partner
// settings can name it to turn off the automatic choice of a profile. Total amount (MOA+128) is left to the settings,
// because some senders use it for the goods before allowances and others for the amount due.
var edifactD96A = Profile{
	Name: "edifact-d96a",
	For:  "Plain D.93A to D.99B; identical to the base table",
	By:   "D.93A to D.99B, without an association code",
	says: func(syntax string, t *edi.MessageType) bool {
		return syntax != "x12" && t.AssociationCode == "" && strings.HasPrefix(t.Release, "9")
	},
}
