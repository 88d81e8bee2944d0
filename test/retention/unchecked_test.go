//go:build integration

package retention_test

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/edigw/edigw/internal/retention/inventory"
	"github.com/edigw/edigw/internal/testkit/wait"
)

// payablesTables returns the tables that the packages below internal/payables own.
func payablesTables() (tables []string) {
	for _, rule := range inventory.Catalogue {
		if strings.HasPrefix(rule.Owner, "internal/payables/") && !slices.Contains(tables, rule.Table) {
			tables = append(tables, rule.Table)
		}
	}
	return tables
}

// recordWrites makes each insert or update of the tables leave a row in the table written, even if it is deleted later.
func (in *installation) recordWrites(tables []string) {
	in.exec(`
		create table written (name text);
		create function record_write() returns trigger language plpgsql
			as $$ begin insert into written values (tg_table_name); return null; end $$`)
	for _, table := range tables {
		in.exec(`create trigger record_write after insert or update on ` + table + ` for each row execute function record_write()`)
	}
}

// mixedFiles returns 20 files, of which one is a drift and, in every tenth round, one is rejected.
func mixedFiles(p *partner, round int) (files [][]byte) {
	format, invoiceFormat := formats[round%3], formats[round%len(formats)].name
	for _, v := range []purchase{p.newPurchase(), p.newPurchase()} {
		for _, class := range format.classes {
			files = append(files, p.write(format.name, class, v))
		}
	}
	for _, change := range []func(*purchase){
		func(v *purchase) { v.DirectDebit = true },
		func(v *purchase) { v.Account = p.markers.iban(p.id) },
		func(v *purchase) { v.Account, v.Factor = p.markers.iban(p.id), p.mark("factor") },
		func(v *purchase) { v.Total += 10000 },
	} {
		v := p.newPurchase()
		change(&v)
		files = append(files, p.write(invoiceFormat, "invoice", v))
	}
	overbilled := p.newPurchase()
	files = append(files, p.write(format.name, "order", overbilled))
	overbilled.Net, overbilled.Tax, overbilled.Total = 2*overbilled.Net, 2*overbilled.Tax, 2*overbilled.Total
	files = append(files, p.write(invoiceFormat, "invoice", overbilled), p.write(invoiceFormat, "credit", p.newPurchase()))

	v, reference, class := p.newPurchase(), p.mark("control reference"), []string{"invoice", "despatch"}[round%2]
	segments := p.render("edifact", class, v)
	original := p.interchange(reference, segments)
	files = append(files, original, original, p.interchange(p.mark("control reference"), segments),
		p.interchange(reference, p.render("edifact", class, v)))
	last := p.write("edifact", "invoice", p.newPurchase())
	if round%10 == 0 {
		last = bytes.Replace(last, []byte("'UNT+"), []byte("'UNT+1"), 1)
	}
	return append(files, last)
}

func TestWithoutPaymentChecksOnlyDriftsAndFailuresAreQueued(t *testing.T) {
	t.Parallel()
	const rounds, rejected = 50, 5
	const documents = rounds*17 - rejected // each round has two duplicates and a drift
	var m markers
	in, p := newInstallation(t), newPartner(t, &m, "birch", unchecked)
	in.start()
	in.recordWrites(payablesTables())
	in.run(organisationYAML(unchecked)+p.yaml(), "partners", "apply", "-f", "-")
	for round := range rounds {
		in.overHTTP(p, mixedFiles(p, round))
	}
	in.awaitJobs()

	got := []int{in.count(`(select distinct delivery_id from delivery) d`), in.count(`document where state = 'live'`)}
	if diff := cmp.Diff([]int{1000, documents}, got); diff != "" {
		t.Errorf("deliveries and documents (-want +got):\n%s", diff)
	}
	const written = `select name || ': ' || count(*) from written group by name order by name`
	if tables := in.query(written); len(tables) > 0 {
		t.Errorf("rows were written to %q", tables)
	}
	kinds := map[string]int{}
	for _, x := range in.list("/queue") {
		kinds[x.Kind]++
	}
	if diff := cmp.Diff(map[string]int{"drift": rounds, "failure": rejected}, kinds); diff != "" {
		t.Errorf("work queue (-want +got):\n%s", diff)
	}

	// With the checks on, the same kinds of file do write rows and fill the queue.
	control := newPartner(t, &m, "alder", checked)
	in.run(organisationYAML(checked)+control.yaml(), "partners", "apply", "-f", "-")
	in.overHTTP(control, mixedFiles(control, 0))
	wait.Progress(t, "the checks block invoices", func() (string, bool) {
		blocked := len(in.list("/queue", "kind", "payment"))
		return fmt.Sprint(blocked), blocked >= 4 && in.count(`written where name = 'payment'`) > 0
	})
}
