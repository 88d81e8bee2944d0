package scenarios_test

import (
	"testing"
	"time"

	"github.com/edigw/edigw/internal/store/outbox"
)

func TestTheRiskOfAnExpiryRisesAsItNears(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	for days, want := range map[int][]string{31: nil, 29: {"low 1"}, 15: {"low 1"}, 13: {"medium 1"}, 4: {"medium 1"}, 1: {"high 1"}, -1: {"high 1"}} {
		r.expiries = []outbox.Expiry{{Whose: "acme", Label: "signing", At: time.Now().AddDate(0, 0, days)}}
		r.wantRows("certificate", want...)
	}
}
