//go:build integration

package postgres_test

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"testing"

	"github.com/edigw/edigw/internal/postgres/embeddedpg"
	"github.com/edigw/edigw/internal/testkit"
	"github.com/edigw/edigw/internal/testkit/pgtest"
	"github.com/edigw/edigw/internal/testkit/wait"
)

func TestDeliveriesResumeAfterAPasswordRotation(t *testing.T) {
	t.Parallel()
	pg := startServer(t, embeddedpg.Options{DataDir: pgtest.Cluster(t)})
	admin, server := pgtest.Pool(t, pg.URL()), configOf(t, pg)
	for _, role := range []string{"passfile", "urlfile"} {
		t.Run(role, func(t *testing.T) {
			execute(t, admin, "create role "+role+" login password 'first'")
			execute(t, admin, "create database "+role+" owner "+role)
			file := filepath.Join(t.TempDir(), "secret")
			url := fmt.Sprintf("host=%s port=%d user=%s dbname=%[3]s", server.Host, server.Port, role)
			g, prefix := newGateway(t, url+" passfile="+file), "*:*:*:*:"
			if role == "urlfile" {
				g.urlFile, prefix = file, url+" password="
			}
			store := func(text string) {
				testkit.WriteFile(t, file+".new", []byte(text+"\n"))
				if err := os.Rename(file+".new", file); err != nil {
					t.Fatal(err)
				}
			}
			disconnect := func() {
				execute(t, admin, "select pg_terminate_backend(pid, 60000) from pg_stat_activity where usename = '"+role+"'")
			}
			store(prefix + "first")
			g.serve().deliver(invoice("1"), http.StatusCreated)

			execute(t, admin, "alter role "+role+" password 'second'")
			wait.Until(t, "the old password is refused", func() bool {
				disconnect()
				return g.post(t.Context(), invoice("1")+"\n") == http.StatusServiceUnavailable
			})
			store(prefix + "second")
			g.deliver(invoice("2"), http.StatusCreated)

			if role == "urlfile" { // a damaged file leaves the last credentials in use
				store("")
				disconnect()
				g.deliver(invoice("3"), http.StatusCreated)
			}
		})
	}
}
