package webtest

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"testing"
	"time"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/projection"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/testkit/wait"
)

// EachFault runs a subtest for an error, a panic and a hang that ignores its context.
func EachFault(t *testing.T, test func(t *testing.T, fault func() error)) {
	t.Run("error", func(t *testing.T) { test(t, func() error { return errors.New("planted") }) })
	t.Run("panic", func(t *testing.T) { test(t, func() error { panic("planted") }) })
	t.Run("hang", func(t *testing.T) { test(t, func() error { <-t.Context().Done(); return t.Context().Err() }) })
}

// Plant returns a context in which a job has a fault for the document with the given number.
func (r *Rig) Plant(job, number string, fault func() error) context.Context {
	id := r.One(`select document_id::text from document where number = '` + number + `'`)
	isFaulty := func(d projection.Document) bool { return d.ID.String() == id }
	return projection.WithFaults(r.T.Context(), projection.Faults{Timeout: 1500 * time.Millisecond,
		Inject: func(current string, docs []projection.Document) error {
			if current == job && slices.ContainsFunc(docs, isFaulty) {
				return fault()
			}
			return nil
		}})
}

// RunUntilSetAside calls pass until it has set a document aside and reports no more work. It then cancels the automatic
// retry, with which the test would race.
func (r *Rig) RunUntilSetAside(ctx context.Context, pass func(context.Context) (bool, error)) {
	r.T.Helper()
	r.AwaitFeed()
	reported := false
	wait.Until(r.T, "a document is set aside", func() bool {
		more, err := pass(ctx)
		_, isSetAside := errors.AsType[*projection.SetAsideError](err)
		reported = reported || isSetAside
		r.MustExec(`update job_set_aside set retry_at = null where retry_at > now()`)
		return reported && !more
	})
}

// SetAside returns the queue items about documents that are set aside.
func (r *Rig) SetAside() []api.QueueItem {
	r.T.Helper()
	var queue api.Queue
	r.Get(accounts.Operator, "/queue?kind=failure", &queue)
	return slices.DeleteFunc(queue.Items, func(item api.QueueItem) bool { return item.Cause != api.CauseJobFailed })
}

// RetrySetAside checks that only the document with the given number is set aside, and requests its retry.
func (r *Rig) RetrySetAside(number string) {
	r.T.Helper()
	items := r.SetAside()
	if len(items) != 1 || items[0].Number != number || !items[0].Retryable {
		r.T.Fatalf("set aside: %+v, want %s", items, number)
	}
	body := `{"item_ids":["` + items[0].ID + `"]}`
	if a := r.Ask(r.Tokens[accounts.Operator], http.MethodPost, "/queue/retry", body, "Content-Type", "application/json"); a.Status != http.StatusOK {
		r.T.Fatalf("the retry got %+v", a)
	}
}
