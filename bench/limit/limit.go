// Package limit measures the database limit: the rate at which PostgreSQL alone, driven by pgbench with durability
// on, performs the minimum writes that any receiver needs for one message (schema.sql). Benchmarks report their
// rates as a ratio to this limit, measured in the same run.
//
// There are three workloads:
//
//	single     one message per transaction
//	group8     eight messages per transaction, each behind a savepoint
//	duplicate  a message that is already known
package limit

import (
	"context"
	_ "embed"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/bench/site"
	"github.com/edigw/edigw/embeddedpg"
)

// Single is the name of the workload with one message per transaction.
const Single = "single"

const (
	partners  = 1000
	knownKeys = 20000
)

//go:embed schema.sql
var schema string

// Program describes one measurement.
type Program struct {
	Path    string // an external program to run instead of the built-in workloads; usually empty
	URL     string // the database, in which the schema "bound" is dropped and created
	Clients int    // concurrent connections
	Seconds int    // duration of each workload; at least 1
	Lines   int    // invoice lines per message, about 200 bytes each; 0 means 20
	Server  int    // process ID of the postmaster, for Measured.CPU
	Alone   bool   // run only the workload Single
}

// Measured is the result of a measurement.
type Measured struct {
	Rates map[string]float64 // messages per second, by workload
	CPU   time.Duration      // server CPU time per message of Single, excluding pgbench
}

// Measure runs each workload once.
func (p Program) Measure(ctx context.Context) (m Measured, err error) {
	p.Seconds = max(p.Seconds, 1)
	if p.Lines == 0 {
		p.Lines = 20
	}
	if p.Path != "" {
		return p.measureExternal(ctx)
	}
	if err := p.createSchema(ctx); err != nil {
		return m, fmt.Errorf("create the schema of the database limit: %w", err)
	}
	m.Rates = map[string]float64{}
	for _, w := range workloads(p.Lines) {
		var before started
		before.cpu, before.err = site.TreeCPU(p.Server)
		tps, err := p.pgbench(ctx, w.script)
		if err != nil {
			return m, fmt.Errorf("workload %s: %w", w.name, err)
		}
		m.Rates[w.name] = tps * float64(w.messages)
		if w.name != Single {
			continue
		}
		if m.CPU, err = p.cpu(before, tps*float64(p.Seconds)); err != nil || p.Alone {
			return m, err
		}
	}
	return m, nil
}

func (p Program) createSchema(ctx context.Context) error {
	conn, err := pgx.Connect(ctx, p.URL)
	if err != nil {
		return err
	}
	_, err = conn.Exec(ctx, schema+fmt.Sprintf(`insert into bound.inbox
		select 'partner-dup', 'MSG-' || k || '@as4.partner.example', '\x00' from generate_series(1, %d) k`, knownKeys))
	return errors.Join(err, conn.Close(ctx))
}

var tpsLine = regexp.MustCompile(`(?m)^tps = ([\d.]+)`)

// pgbench runs a script and returns the transactions per second.
func (p Program) pgbench(ctx context.Context, script string) (float64, error) {
	path := "pgbench"
	if bin, err := embeddedpg.Bin(); err == nil {
		if _, err := os.Stat(filepath.Join(bin, path)); err == nil {
			path = filepath.Join(bin, path)
		}
	}
	cmd := exec.CommandContext(ctx, path, "-n", "-M", "prepared", "-f", "-",
		"-c", strconv.Itoa(p.Clients), "-j", "2", "-T", strconv.Itoa(p.Seconds), p.URL)
	cmd.Stdin = strings.NewReader(script)
	out, err := cmd.CombinedOutput()
	if err != nil {
		return 0, fmt.Errorf("pgbench: %w\n%s", err, out)
	}
	match := tpsLine.FindSubmatch(out)
	if match == nil {
		return 0, fmt.Errorf("pgbench reported no rate:\n%s", out)
	}
	return strconv.ParseFloat(string(match[1]), 64)
}

// workload is a pgbench script of one transaction.
type workload struct {
	name     string
	messages int // per transaction
	script   string
}

func workloads(lines int) []workload {
	invoice, ack := message(lines)
	variables := func(suffix string) string {
		return fmt.Sprintf("\\set k%[1]s random(1, 9000000000000000000)\n\\set p%[1]s random(1, %d)\n", suffix, partners)
	}
	receive := func(suffix string) string {
		return fmt.Sprintf(`select bound.receive('partner-' || :p%[1]s, 'MSG-' || :k%[1]s || '@as4.partner.example', `+
			`'\x%x'::bytea, '\x%x'::bytea, %d);`+"\n", suffix, invoice, ack, lines)
	}
	var groupVariables, groupCalls string
	for i := range 8 {
		groupVariables += variables(strconv.Itoa(i))
		groupCalls += "savepoint s;\n" + receive(strconv.Itoa(i)) + "release savepoint s;\n"
	}
	return []workload{
		{Single, 1, variables("") + receive("")},
		{"group8", 8, groupVariables + "\\startpipeline\nbegin;\n" + groupCalls + "commit;\n\\endpipeline\n"},
		{"duplicate", 1, fmt.Sprintf("\\set k random(1, %d)\n", knownKeys) +
			`insert into bound.inbox (partner_id, message_id, payload_sha256) ` +
			`values ('partner-dup', 'MSG-' || :k || '@as4.partner.example', '\x00') on conflict do nothing;` + "\n"},
	}
}

// message returns an INVOIC (about 4 KB for 20 lines) and 2 KB that compress like a signed acknowledgement.
func message(lines int) (invoice, ack []byte) {
	r := rand.New(rand.NewPCG(7, 0))
	invoice = []byte("UNB+UNOC:3+9520001000010:14+9520002000019:14+261129:0915+REF'")
	for i := 1; i <= lines; i++ {
		invoice = fmt.Appendf(invoice, "LIN+%d++%013d:SRV'PIA+5+SUP-%06d:SA'IMD+F++:::Article number %06d, assorted'"+
			"QTY+47:%d:PCE'MOA+203:%d.%02d'PRI+AAA:%d.%02d:::1:PCE'TAX+7+VAT+++:::19+S'RFF+ON:4500012345:%d'",
			i, r.Int64N(1e13), r.IntN(1e6), r.IntN(1e6), r.IntN(99), r.IntN(999), r.IntN(99), r.IntN(99), r.IntN(99), i)
	}
	for range 1500 {
		ack = append(ack, byte(r.IntN(256)))
	}
	return invoice, append(ack, strings.Repeat("x", 500)...)
}
