package sftp

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
)

func TestPostponedFilesDoNotDelayOthers(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	receive, paused := f.Receive, true
	f.Receive = func(ctx context.Context, file File) (Result, error) {
		if paused && strings.HasPrefix(file.Name, "paused") {
			return Result{}, ErrPostponed
		}
		return receive(ctx, file)
	}
	var waiting []string
	for i := range maxFailuresInRow + 1 {
		f.put(fmt.Sprint("paused", i), "one")
		waiting = append(waiting, fmt.Sprint("paused", i, "=one"))
	}
	f.put("active", "two")
	if err := f.settle("active=two"); !errors.Is(err, ErrPostponed) {
		t.Errorf("got %v", err)
	}
	paused = false
	check(t, f.poll(maxRetryDelay, waiting...))
}
