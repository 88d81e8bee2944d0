package outbox_test

import (
	"testing"
	"time"

	"github.com/edigw/edigw/internal/testkit/wait"
)

func TestADatabaseOutageDoesNotCostAStreamItsLease(t *testing.T) {
	p := newStreamRig(t, webhookSpec())
	p.write("acme", "1")
	piece, err := p.streams.Source().Take(t.Context(), "acme", time.Hour)
	if err != nil || piece == nil {
		t.Fatal(piece, err)
	}
	// The outage rejects the cursor, and then the first attempt to save it again.
	p.exec(`create sequence writes;
		create function outage() returns trigger language plpgsql as $$ begin
			if nextval('writes') <= 2 then raise 'the database is restarting'; end if;
			return new;
		end $$;
		create trigger outage before update on subscription_stream for each row execute function outage()`)
	if err := piece.Do(t.Context()); err == nil {
		t.Fatal("the job has not failed")
	}
	p.write("acme", "2")
	wait.Until(t, "the stream resumes long before its lease of an hour would end", func() bool {
		p.run()
		return p.stream("acme").Sent == 2
	})
	p.wantArrived("acme 1", "acme 2")
	if s := p.stream("acme"); s.Attempts != 0 {
		t.Errorf("the stream is still failing: %+v", s)
	}
}
