package scenarios_test

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/edigw/edigw/internal/postgres/rollback"
	"github.com/edigw/edigw/internal/projection"
	"github.com/edigw/edigw/internal/store/accounts"
)

func TestOnlyPeopleOverruleTheReasonsOfALaterRelease(t *testing.T) {
	r := newRig(t)
	r.receive(invoice{number: "CODE", total: 10, day: 1}, invoice{number: "KEYED", total: 11, day: 2}, invoice{number: "REFUSED", total: 12, day: 3},
		invoice{number: "KNOWN", total: 13, day: 4}, invoice{number: "UNRELATED", total: 14, day: 5})
	plant := func(number, status, code string, level int) {
		r.MustExec(fmt.Sprintf(`
			update payment set status = '%s', attention = '%[1]s' = 'blocked', was_released = false, due = true,
				reasons = '[{"code": "%s", "text": "Found by a later check.", "facts": "x", "level": %d}]'
			where number = '%s'`, status, code, level, number))
	}
	plant("CODE", "blocked", "sanctioned", 0)
	plant("KEYED", "blocked", "possible-duplicate", rollback.Level+1)
	plant("REFUSED", "rejected", "sanctioned", 0)
	plant("KNOWN", "blocked", "order-mismatch", rollback.Level)
	events := r.events()
	r.Assess()
	r.decide(accounts.Operator, "reject", "", http.StatusOK, "UNRELATED")
	r.expect("CODE blocked! sanctioned", "KEYED blocked! possible-duplicate", "REFUSED rejected sanctioned", "KNOWN released", "UNRELATED rejected")
	if got, want := r.events(), events+", released KNOWN, rejected UNRELATED"; got != want {
		t.Errorf("events: %s, want %s", got, want)
	}
	var queue any
	r.Get(accounts.Viewer, "/queue", &queue)

	for _, number := range []string{"CODE", "KEYED", "REFUSED"} {
		r.decide(accounts.Operator, "release", "", http.StatusOK, number)
		if r.One(`select was_released::text from payment where number = '`+number+`'`) != "false" {
			t.Errorf("one person has released %s", number)
		}
		r.decide(accounts.Admin, "release", "", http.StatusOK, number)
	}
	r.MustExec(`update payment set due = true`)
	r.Assess()
	r.expect("CODE released sanctioned", "KEYED released possible-duplicate", "REFUSED released sanctioned", "KNOWN released", "UNRELATED rejected")
}

func TestTheRecordOfALaterJobStaysInTheQueue(t *testing.T) {
	r := newRig(t)
	r.MustExec(`
		insert into job_set_aside (job, subject_id, subject, partner_id, error, retry_at)
		values ('screening', gen_random_uuid(), 'shipment', 'acme', 'failed', now())`)
	r.receive(invoice{number: "A", total: 10})
	if err := projection.Forget(t.Context(), r.Pool); err != nil {
		t.Fatal(err)
	}
	if items := r.SetAside(); len(items) != 1 {
		t.Errorf("queue: %+v", items)
	}
}
