package apiserver

import (
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/restore/detection"
	"github.com/edigw/edigw/internal/store/accounts"
)

func TestWhatIsMissingIsTold(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	var rep detection.Report
	r.Get(accounts.Viewer, "/recovery", &rep)
	if rep.Missing != 1 || len(rep.Returns) != 1 || len(rep.Partners) != 1 || !strings.Contains(rep.Partners[0].Text, "between 2026-11-28 10:00:00 and 2026-11-28 10:00:01 UTC") {
		t.Errorf("%+v", rep)
	}
	rep = detection.Report{}
	if r.Get(accounts.Viewer, "/recovery?since=2026-11-28T10:00:01Z", &rep); rep.Looked != 0 {
		t.Errorf("since a second later: %+v", rep)
	}
}
