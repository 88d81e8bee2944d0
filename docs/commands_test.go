//go:build integration

package docs_test

import (
	"errors"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/server/partitions"
	"github.com/edigw/edigw/internal/testkit/pgtest"
)

// partitionedServer has the monthly partitions that a gateway would create on its first start.
var partitionedServer = pgtest.PreparedServer(partitions.Ensure)

func TestReadmeCommands(t *testing.T) {
	t.Parallel()
	runCommands(t, []*page{readPage(t, "README.md")})
}

// runCommands runs each page in its own directory and database.
func runCommands(t *testing.T, selected []*page) {
	server, _ := partitionedServer(t) // with fsync on, which readiness requires
	for _, p := range selected {
		if !slices.ContainsFunc(p.blocks, func(b *block) bool { return b.lang == "sh" && !b.has("no-run") }) {
			continue
		}
		sequence := []*page{p} // read now, since -update may rewrite a page while the subtests run
		for sequence[0].after != "" {
			before := readPage(t, sequence[0].after)
			before.blocks = slices.DeleteFunc(before.blocks, func(b *block) bool { return b.has("standalone") })
			sequence = slices.Insert(sequence, 0, before)
		}
		t.Run(strings.TrimSuffix(p.path, ".md"), func(t *testing.T) {
			t.Parallel()
			s := newSandbox(t, newDatabase(t, server.URL()), sequence[0].database != "none")
			for _, p := range sequence {
				s.run(p)
			}
			s.stopJobs()
			if source := p.withOutputs(s.refreshed); source != p.source {
				t.Log("updating", p.path)
				if err := os.WriteFile(filepath.Join(root, p.path), []byte(source), 0o644); err != nil {
					t.Fatal(err)
				}
			}
		})
	}
}

var databases atomic.Int64

// newDatabase clones the server's migrated database and returns the clone's URL.
func newDatabase(t *testing.T, server string) string {
	t.Helper()
	u, err := url.Parse(server)
	if err != nil {
		t.Fatal(err)
	}
	template := strings.TrimPrefix(u.Path, "/")
	u.Path = "/template1" // a template must have no connections
	conn, err := pgx.Connect(t.Context(), u.String())
	if err != nil {
		t.Fatal(err)
	}
	name := fmt.Sprintf("page_%d", databases.Add(1))
	_, err = conn.Exec(t.Context(), fmt.Sprintf(`create database %s template %s strategy file_copy`, name, template))
	if err := errors.Join(err, conn.Close(t.Context())); err != nil {
		t.Fatal(err)
	}
	u.Path = "/" + name
	return u.String()
}
