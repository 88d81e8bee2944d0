package cli

import (
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/restore/detection"
)

func TestRecoveryReportNamesWhyTheArchiveReturnedNothing(t *testing.T) {
	for want, r := range map[string]*detection.Report{
		"archive is unavailable": {ArchiveError: "not mounted"},
		"Add partner p2":         {Unreplayed: 1, Originals: []detection.Unreplayed{{Partner: "p2", Cause: detection.CauseUnknownPartner}}},
		"recovery replay p2":     {Unreplayed: 1, Originals: []detection.Unreplayed{{Partner: "p2", Cause: detection.CauseUnconfirmed}}},
	} {
		if got := archiveFindings(r); !strings.Contains(got, want) || !needsAttention(r) {
			t.Errorf("got %q and attention %t, want %q", got, needsAttention(r), want)
		}
	}
}
