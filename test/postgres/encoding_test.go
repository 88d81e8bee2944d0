//go:build integration && linux

package postgres_test

import (
	"bytes"
	"net/http"
	"net/url"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/postgres/embeddedpg"
	"github.com/edigw/edigw/internal/testkit"
	"github.com/edigw/edigw/internal/testkit/pgtest"
	"github.com/edigw/edigw/internal/testkit/release"
)

// emptyDatabase returns the URL of an empty database with the given encoding.
func emptyDatabase(t *testing.T, encoding string) string {
	t.Helper()
	return databaseWith(t, `template template0 locale 'C' encoding '`+encoding+`'`)
}

// databaseWith returns the URL of an empty database with the given options of CREATE DATABASE.
func databaseWith(t *testing.T, options string) string {
	t.Helper()
	database := pgtest.EmptyURL(t)
	u, err := url.Parse(database)
	if err != nil {
		t.Fatal(err)
	}
	name := pgx.Identifier{u.Path[1:]}.Sanitize()
	u.Path = "/template1"
	admin := pgtest.Pool(t, u.String())
	defer admin.Close()
	execute(t, admin, `drop database `+name)
	execute(t, admin, `create database `+name+` `+options)
	return database
}

func TestEmptyDatabaseMustBeUTF8(t *testing.T) {
	t.Parallel()
	for _, encoding := range []string{"LATIN1", "SQL_ASCII"} {
		newGateway(t, emptyDatabase(t, encoding)).fails("encoding 'UTF8'", "database", "migrate")
	}
	newGateway(t, pgtest.WithParameters(pgtest.EmptyURL(t), "client_encoding=LATIN1")).fails("client_encoding", "database", "migrate")
}

// upgraded is a gateway of this release on a database of the first one. Later releases refuse other encodings.
type upgraded struct {
	*gateway
	day string // on the database's clock
}

func (g upgraded) invoice(reference string) string {
	return strings.Replace(invoice(reference), "+"+started.Format("20060102")+":", "+"+g.day+":", 1)
}

// filledByFirstRelease returns a stopped gateway whose database has one invoice.
func filledByFirstRelease(t *testing.T, database string) upgraded {
	t.Helper()
	first := release.Open(t, testkit.FirstRelease)
	g := upgraded{newGateway(t, database), release.Step(first, "date", func() string { return started.Format("20060102") })}
	first.Do(partnersYAML+g.invoice("RÄ1"), func() {
		old := newGateway(t, database)
		old.binary = first.Binary()
		old.serve().deliver(g.invoice("RÄ1"), http.StatusCreated)
		old.stop()
	})
	first.EndWithDatabase(database)
	return g
}

// checkTextIsIntact checks that the stored key still matches, and that old and new text is read correctly.
func checkTextIsIntact(g upgraded, newReference string) {
	g.t.Helper()
	g.serve()
	defer g.stop()
	g.deliver(g.invoice("RÄ1"), http.StatusOK)
	g.deliver(g.invoice(newReference), http.StatusCreated)
	for _, number := range []string{"RÄ1", newReference} {
		if text := g.run("documents", "export", "--number", number); !strings.Contains(text, supplier) {
			g.t.Errorf("invoice %s does not name %s:\n%s", number, supplier, text)
		}
	}
}

func TestPreviousReleaseInAnotherEncodingOpensIntact(t *testing.T) {
	t.Parallel()
	t.Run("SQL_ASCII", func(t *testing.T) {
		t.Parallel()
		checkTextIsIntact(filledByFirstRelease(t, emptyDatabase(t, "SQL_ASCII")), "RÖ2")
	})
	t.Run("LATIN1 and its documented conversion", func(t *testing.T) {
		t.Parallel()
		g := filledByFirstRelease(t, emptyDatabase(t, "LATIN1"))
		checkTextIsIntact(g, "RÖ2")
		if out := g.doctor(); !strings.Contains(out, "WARN  encoding") || !strings.Contains(out, "LATIN1") {
			t.Errorf("doctor does not pass with a warning:\n%s", out)
		}

		bin, err := embeddedpg.Bin()
		if err != nil {
			t.Fatal(err)
		}
		dump, err := exec.Command(filepath.Join(bin, "pg_dump"), "--encoding=SQL_ASCII", g.url).Output()
		if err != nil {
			t.Fatal(err)
		}
		g.url = pgtest.EmptyURL(t)
		restore := exec.Command(filepath.Join(bin, "psql"), "-qX1", "-v", "ON_ERROR_STOP=1", "-f", "-", g.url)
		restore.Stdin = bytes.NewReader(dump)
		if out, err := restore.CombinedOutput(); err != nil {
			t.Fatalf("restore: %v\n%s", err, out)
		}
		setDefaults(t, pgtest.Pool(t, g.url), release.ClockSetting)
		checkTextIsIntact(g, "RÜ3")
	})
	t.Run("UTF8 with a default client encoding", func(t *testing.T) {
		t.Parallel()
		database := pgtest.EmptyURL(t)
		setDefaults(t, pgtest.Pool(t, database), "client_encoding = 'LATIN1'")
		g := filledByFirstRelease(t, database)
		g.fails("client_encoding=LATIN1", "database", "migrate")
		g.url = pgtest.WithParameters(database, "client_encoding=LATIN1")
		checkTextIsIntact(g, "RÖ2")
		newGateway(t, database).fails("client_encoding=LATIN1", "database", "migrate") // a second gateway, after the upgrade
	})
}
