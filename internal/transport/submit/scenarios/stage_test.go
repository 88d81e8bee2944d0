package scenarios_test

import (
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/outbound"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/internal/transport/submit"
	"github.com/edigw/edigw/partners"
)

// addPartner adds a partner that has a channel.
func (r *rig) addPartner(id, settings string) {
	r.t.Helper()
	specs, err := partners.Reader{}.Read("", []byte("kind: Partner\nid: "+id+"\norganisation: north\nsend: {by: folder}\n"+settings))
	r.check(err)
	r.check(pgx.BeginFunc(r.t.Context(), r.pool, func(tx pgx.Tx) error {
		_, err := r.directory.Store.Apply(r.t.Context(), tx, specs)
		return err
	}))
	r.check(r.directory.Load(r.t.Context()))
}

const coveInTesting = "stage: testing\nidentifiers: [{qualifier: '14', id: '9520001000034'}]\n"

func TestRecordFromTheTestingStageIsNotSentAsReal(t *testing.T) {
	r := newRig(t, "")
	r.exec(`update partner_revision set applied_at = now() - interval '2 days'; update partner set live_since = now() - interval '1 hour'`)
	r.check(r.directory.Load(t.Context()))
	queued := func(at time.Time) error {
		_, err := r.Submit(t.Context(), submit.Request{Partner: "acme", Body: strings.NewReader(invoic("1", "RE-1")), Size: -1, Queued: at})
		return err
	}
	r.refused(queued(time.Now().Add(-2*time.Hour)), outbound.CodeInvalid)
	r.check(queued(time.Now()))
}

func TestDocumentIsNotMarkedAsATestAfterARestore(t *testing.T) {
	r := newRig(t, "")
	r.addPartner("cove", coveInTesting)
	_, err := r.try("cove", "k1", invoic("1", "T-1"))
	r.check(err)
	r.check(outbox.Outgoing{Pool: r.pool}.Hold(t.Context(), outbox.RestoredReason))
	_, err = r.try("cove", "k2", invoic("1", "RE-1"))
	r.refused(err, outbound.CodeNotConfigured)
	_, err = r.try("acme", "k2", invoic("1", "RE-1"))
	r.check(err)
}

func TestStageAndGuideOfAPartnerBehindANetworkApply(t *testing.T) {
	r := newRig(t, "")
	r.addPartner("cove", coveInTesting)
	r.addPartner("van", "identifiers: [{id: VAN}]\nspeaks_for: [acme, cove]\n")
	toAcme := unb("7", invoic("1", "RE-1"))
	_, err := r.try("van", "k1", strings.Replace(toAcme, "9520001000010", "9520001000034", 1))
	r.refused(err, outbound.CodeInvalid)

	r.useGuides("eancom-d96a", "INVOIC", "kind: Guide\nmessage: INVOIC\nsegments: [{segment: FTX, use: required}]\n")
	_, err = r.try("van", "k2", toAcme)
	if findings := r.refused(err, outbound.CodeInvalid).Findings; findings[0].Code != "guide-segment" {
		t.Errorf("got %v, want a violation of the guide", findings)
	}
	r.useGuides("eancom-d96a")
	_, err = r.try("van", "k2", toAcme)
	r.check(err)
}
