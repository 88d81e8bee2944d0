package gateway_test

import (
	"bytes"
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/partners"
)

func (r *rig) startTesting() {
	r.set("acme", noAddress, func(p *partners.Partner) { p.Testing, p.LiveSince, p.Policy.FourEyes = true, time.Time{}, "off" })
}

// goLive ends the testing stage at the start of the next millisecond, which is the resolution of delivery IDs.
func (r *rig) goLive() {
	since := time.Now().Truncate(time.Millisecond).Add(time.Millisecond)
	time.Sleep(time.Until(since))
	r.set("acme", noAddress, func(p *partners.Partner) { p.Testing, p.LiveSince = false, since })
}

func (r *rig) production() int { return r.count(`select count(*) from document where not test`) }

func TestTestingStageEndsWithGoingLive(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.startTesting()
	invoice := interchange("1", message{number: "RE-1"})
	first := r.must("m1", invoice, gateway.First, gateway.ToldAccepted, "T1 I1b")
	if !bytes.Contains(first.Rendered.Body, []byte(`"testing-stage"`)) {
		t.Errorf("the receipt does not say that this is test data: %s", first.Rendered.Body)
	}
	r.must("", invoice, gateway.Duplicate, gateway.ToldAccepted, "I2")
	r.goLive()

	retry := r.must("m1", invoice, gateway.Duplicate, gateway.ToldAccepted, "T3 I2")
	if !bytes.Equal(retry.Rendered.Body, first.Rendered.Body) || r.production() != 0 || r.count(`select count(*) from outbox`) != 0 {
		t.Fatalf("a retry posted %d documents, and got %s", r.production(), retry.Rendered.Body)
	}
	again := r.must("m2", invoice, gateway.First, gateway.ToldAccepted, "T1 I1b")
	r.must("m1", invoice, gateway.Duplicate, gateway.ToldAccepted, "T3 I2")
	r.must("", invoice, gateway.Duplicate, gateway.ToldAccepted, "I2")
	if bytes.Contains(again.Rendered.Body, []byte("testing")) || r.production() != 1 || r.events("document.created") != 1 {
		t.Errorf("sent again, the invoice is posted %d times: %s", r.production(), again.Rendered.Body)
	}
}

func TestANetworkDeliversForPartnersInBothStages(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.startTesting()
	r.set("bolt", noAddress, func(p *partners.Partner) { p.SpeaksFor = []string{"acme"} })
	both := interchange("1", message{number: "RE-1"}) + interchangeFrom("9520001000027:14", "261129:1015", "1", message{number: "B-1", amount: "7.00"})
	for i, step := range []struct {
		id   string
		want int
	}{{"m1", 1}, {"m1", 1}, {"m2", 2}} {
		if _, err := r.deliver("bolt", step.id, both); err != nil || r.production() != step.want {
			t.Fatalf("delivery %d: %d production documents, want %d; %v", i, r.production(), step.want, err)
		}
		if i == 0 {
			r.goLive()
		}
	}
}

// stageRun is one random history of a partner, which starts in testing.
type stageRun struct {
	*rig
	random *rand.Rand
	live   bool

	sent      []transmission
	inTesting map[transmission]bool // those with an ID that names one transmission
	usedLive  map[string]bool       // IDs that production has used
	owed      map[string]bool       // numbers of the invoices that must be posted
}

type transmission struct{ id, payload, number string }

func (x *stageRun) send(m transmission) {
	if _, err := x.deliver("acme", m.id, m.payload); err != nil {
		x.t.Fatalf("deliver %+v: %v", m, err)
	}
	x.sent = append(x.sent, m)
	switch {
	case !x.live:
		x.inTesting[m] = strings.HasPrefix(m.id, "id-")
	case !x.inTesting[m]:
		x.owed[m.number], x.usedLive[m.id] = true, true
	}
}

// invoice returns one of a few invoices. During the testing stage, it may differ from the real one.
func (x *stageRun) invoice() transmission {
	n := 1 + x.random.IntN(6)
	m := transmission{number: fmt.Sprintf("RE-%d", n)}
	reference, amount := fmt.Sprint(n), fmt.Sprintf("%d.00", 100*n)
	if !x.live && x.random.IntN(3) == 0 {
		amount = fmt.Sprintf("%d.50", x.random.IntN(99))
		if x.random.IntN(2) == 0 {
			reference = fmt.Sprint(10 + x.random.IntN(99))
		}
	}
	m.payload = interchange(reference, message{number: m.number, amount: amount})
	switch reused := fmt.Sprintf("id-%d", x.random.IntN(4)); x.random.IntN(4) {
	case 0:
		m.id = fmt.Sprintf("file-%x", sha(m.payload))
	case 1:
		m.id = "id-" + uuid.NewString()
	case 2:
		if !x.usedLive[reused] {
			m.id = reused
		}
	}
	return m
}

func (x *stageRun) step() {
	switch x.random.IntN(10) {
	case 0, 1:
		if len(x.sent) == 0 {
			return
		}
		if m := x.sent[x.random.IntN(len(x.sent))]; !x.live || x.inTesting[m] || x.owed[m.number] && !strings.Contains(m.payload, ".50'") {
			x.send(m)
		}
	case 2:
		x.policy(func(p *partners.Policy) {
			p.Processing = []partners.Processing{nil, {"default": "deferred"}}[x.random.IntN(2)]
		})
	case 3:
		if !x.live {
			x.misconfigure(x.random.IntN(4))
		} else if x.random.IntN(2) == 0 {
			x.finish()
		}
	default:
		x.send(x.invoice())
	}
}

// misconfigure makes messages fail, be rejected for their type, or be rejected without a key. Any other value undoes that.
func (x *stageRun) misconfigure(how int) {
	x.fail = func(string) bool { return how == 0 }
	x.set("acme", noAddress, func(p *partners.Partner) {
		p.Types, p.Identifiers = []string{"INVOIC"}, []partners.Identifier{{Qualifier: "14", ID: "9520001000010"}}
		if how == 1 {
			p.Types = []string{"DESADV"}
		} else if how == 2 {
			p.Identifiers = nil
		}
	})
}

// finish does all remaining work, and has an operator post whatever can be posted.
func (x *stageRun) finish() {
	x.soon()
	x.work()
	ctx := x.t.Context()
	rows, _ := x.Pool.Query(ctx, `select message_id from inbox where kind = 2`) // CollectRows returns the error
	keys, err := pgx.CollectRows(rows, pgx.RowTo[string])
	if err != nil {
		x.t.Fatal(err)
	}
	for _, key := range keys {
		_, err := x.Replay(ctx, gateway.Letter{Partner: "acme", MessageID: key}, anna, false)
		x.applied(err)
	}
	rows, _ = x.Pool.Query(ctx, `select alert_id, kind, digests from drift_alert where state = 'open' order by alert_id`)
	alerts, err := pgx.CollectRows(rows, pgx.RowToStructByPos[struct {
		ID      uuid.UUID
		Kind    string
		Digests [][]byte
	}])
	if err != nil {
		x.t.Fatal(err)
	}
	for _, a := range alerts {
		choice := []gateway.Choice{gateway.Replace, gateway.ProcessAsNew}[x.random.IntN(2)]
		if a.Kind == string(dedup.KindTransport) {
			choice = gateway.ProcessPayload
		}
		_, err := x.Decide(ctx, gateway.Decision{Alert: a.ID, Digest: a.Digests[0], Choice: choice, Reason: "corrected", By: anna})
		x.applied(err)
	}
	x.work()
}

// applied accepts a refusal, because not every replay or decision applies.
func (x *stageRun) applied(err error) {
	if _, refused := errors.AsType[*gateway.Refusal](err); err != nil && !refused {
		x.t.Fatal(err)
	}
}

// A drop folder names a file by its digest, so the partner has no other ID under which to send it.
func TestFileThatWasRejectedInTestingIsPostedAfterGoingLive(t *testing.T) {
	t.Parallel()
	x := &stageRun{rig: newRig(t), inTesting: map[transmission]bool{}}
	x.startTesting()
	x.misconfigure(2)
	m := transmission{payload: interchange("1", message{number: "RE-1"})}
	m.id = fmt.Sprintf("file-%x", sha(m.payload))
	x.send(m)
	x.misconfigure(-1)
	x.send(m)
	x.goLive()
	for range 2 {
		if x.send(m); x.production() != 1 {
			t.Fatalf("the invoice is posted %d times, want once", x.production())
		}
	}
}

func TestTestingStageIsDoubtedAfterARestore(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.startTesting()
	hold := func(by string) {
		if err := pgx.BeginFunc(t.Context(), r.Pool, func(tx pgx.Tx) error { return outbox.HoldTx(t.Context(), tx, by, "why") }); err != nil {
			t.Fatal(err)
		}
	}
	hold("anna") // an operator's pause is no restore
	r.must("m1", interchange("1", message{number: "T-1"}), gateway.First, gateway.ToldAccepted, "T1 I1b")
	hold("")
	invoice := interchange("2", message{number: "RE-1"})
	if _, err := r.deliver("acme", "m2", invoice); !errors.Is(err, gateway.ErrBusy) {
		t.Fatalf("got %v, want a request to try again", err)
	}
	r.goLive()
	if r.must("m2", invoice, gateway.First, gateway.ToldAccepted, "T1 I1b"); r.production() != 1 {
		t.Errorf("the retry posted %d documents, want 1", r.production())
	}
}
