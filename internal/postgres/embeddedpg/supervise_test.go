package embeddedpg_test

import (
	"context"
	"testing"

	"github.com/edigw/edigw/internal/postgres/embeddedpg"
	"github.com/edigw/edigw/internal/testkit/pgtest"
)

func TestSuperviseDoesNotRestartAStoppedServer(t *testing.T) {
	t.Parallel()
	pg := start(t, embeddedpg.Options{DataDir: pgtest.Cluster(t), Unsafe: true})
	pid := pg.Pid()
	supervised := make(chan error, 1)
	go func() { supervised <- pg.Supervise(context.Background()) }()
	stop(t, pg)
	if err := <-supervised; err != nil || pg.Pid() != pid {
		t.Errorf("Supervise = %v with postmaster %d, want nil with postmaster %d", err, pg.Pid(), pid)
	}
}
