package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"math/rand/v2"
	"net/http"
	"os"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/edigw/edigw/bench/internal/realistic"
	"github.com/edigw/edigw/bench/site"
)

// searchIndexes serve the searches by number prefix, issue date, file name and the numbers of rejected documents.
const searchIndexes = "document_folded_number, document_issued_apart, delivery_filename, delivery_numbers, delivery_unread"

// indexLoads are the requests of the measurement. Several invoices in one request stand for a commit group.
var indexLoads = []struct {
	invoices int
	filename bool
}{{1, false}, {1, true}, {4, false}, {12, false}}

// indexes measures the database CPU that the indexes in b.measured add to an invoice. The effect is smaller than the variation
// between two seconds or two servers. Two gateways therefore get alternate requests, and the indexes move to the other
// server after every block of requests.
func (b *bench) indexes(ctx context.Context) error {
	if b.program == "" {
		return errors.New("-what indexes needs -program, the path of an edigw binary")
	}
	b.against = b.program
	return b.withSides(ctx, false, func(sides []*bench) error {
		var drop, create []string
		if err := sides[0].site.Pool.QueryRow(ctx, `
			select array_agg('drop index if exists ' || name), array_agg(replace(pg_get_indexdef(name::regclass), ' ON ONLY ', ' ON '))
			from string_to_table($1, ', ') as name`, b.measured).Scan(&drop, &create); err != nil {
			return err
		}
		t := tabwriter.NewWriter(os.Stdout, 0, 0, 2, ' ', tabwriter.AlignRight)
		fmt.Fprintln(t, "invoices per request\tfile name\tadded database CPU\tstandard error\t")
		for _, l := range indexLoads {
			added := make([]float64, b.rounds)
			for block := range 2 * b.rounds {
				ratio, err := indexBlock(ctx, inTurn(sides, block), drop, create, l.invoices, l.filename)
				if err != nil {
					return err
				}
				added[block/2] += 100 * math.Log(ratio) / 2
			}
			mean, standardError := meanAndError(added)
			fmt.Fprintf(t, "%d\t%t\t%.1f%%\t%.1f%%\t\n", l.invoices, l.filename, mean, standardError)
		}
		return t.Flush()
	})
}

// indexBlock gives only the first side the indexes, and returns its CPU time as a ratio to that of the second.
func indexBlock(ctx context.Context, sides []*bench, drop, create []string, invoices int, filename bool) (float64, error) {
	const replanned = 8 // requests until the statements have generic plans again
	var backends [2][]int
	for i, statements := range [][]string{slices.Concat(drop, create), drop} {
		pool := sides[i].site.Pool
		// One transaction for all would lock several tables, and could deadlock with a background job that reads them.
		for _, sql := range statements {
			if _, err := pool.Exec(ctx, sql); err != nil {
				return 0, err
			}
		}
		const gateway = `select array_agg(pid) from pg_stat_activity where application_name like 'edigw%'`
		if err := pool.QueryRow(ctx, gateway).Scan(&backends[i]); err != nil {
			return 0, err
		}
	}
	var used [2][]float64
	for request := range replanned + 450/(invoices+2) {
		for _, i := range rand.Perm(2) {
			before := scheduledCPU(backends[i])
			if err := sides[i].post(ctx, invoices, filename); err != nil {
				return 0, err
			}
			if request >= replanned {
				used[i] = append(used[i], float64(scheduledCPU(backends[i])-before))
			}
		}
	}
	return trimmedMean(used[0]) / trimmedMean(used[1]), nil
}

// post sends new invoices in one request.
func (b *bench) post(ctx context.Context, invoices int, filename bool) error {
	var body []byte
	for range invoices {
		body = append(body, realistic.Ordinary(b.next)...)
		b.next++
	}
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, "http://"+b.gateway.Address+"/in/"+site.Partner, bytes.NewReader(body))
	if err != nil {
		return err
	}
	r.Header.Set("Authorization", "Bearer "+site.Token)
	r.Header.Set("Idempotency-Key", fmt.Sprintf(`"k%012d"`, b.next-1))
	if filename {
		r.Header.Set("Content-Disposition", fmt.Sprintf(`attachment; filename="invoice-%d.edi"`, b.next))
	}
	response, err := http.DefaultClient.Do(r)
	if err != nil {
		return err
	}
	text, err := io.ReadAll(response.Body)
	if response.StatusCode != http.StatusCreated {
		err = fmt.Errorf("status %d: %.400s", response.StatusCode, text)
	}
	return errors.Join(err, response.Body.Close())
}

// scheduledCPU returns the CPU time of processes with nanosecond resolution, which site.CPU lacks.
func scheduledCPU(pids []int) (sum time.Duration) {
	for _, pid := range pids {
		if text, err := os.ReadFile(fmt.Sprintf("/proc/%d/schedstat", pid)); err == nil { // otherwise it has exited
			nanoseconds, _, _ := strings.Cut(string(text), " ")
			if d, err := time.ParseDuration(nanoseconds + "ns"); err == nil {
				sum += d
			}
		}
	}
	return sum
}

// trimmedMean ignores the highest 2% of the values: the requests that had to create a WAL segment or were interrupted.
func trimmedMean(values []float64) float64 {
	slices.Sort(values)
	mean, _ := meanAndError(values[:len(values)-len(values)/50-1])
	return mean
}

// meanAndError returns the mean of values and its standard error.
func meanAndError(values []float64) (mean, standardError float64) {
	n, squares := float64(len(values)), 0.0
	for _, v := range values {
		mean += v / n
	}
	for _, v := range values {
		squares += (v - mean) * (v - mean)
	}
	return mean, math.Sqrt(squares / (n - 1) / n)
}
