package roles

import (
	"strings"

	"github.com/edigw/edigw/edi"
)

// vda covers the automotive industry's Global INVOIC and Global DESADV, of which VDA 4938 and 4987 are profiles.
var vda = Profile{
	Name: "vda",
	For:  "Automotive: VDA 4938 and 4987",
	By:   "Association code starting with GA, such as GAVA24",
	says: func(syntax string, t *edi.MessageType) bool {
		return syntax != "x12" && strings.HasPrefix(t.AssociationCode, "GA")
	},
	EDIFACT: Entries{
		References: {
			{"CRN", "load", 1},
		},
		Dates: {
			{"158", "period_start", 1},
			{"159", "period_end", 1},
		},
		Amounts: {
			{"38", "line_net", RankUnlessAdjusted}, // without tax, unlike in retail
		},
	},
}
