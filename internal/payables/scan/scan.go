// Package scan finds duplicate invoices and despatch advices in files and ledger exports, without a database.
//
// It treats each supplier as a partner with default settings, puts the documents in the order in which they were sent, and
// applies the gateway's posting rules (post.go), invoice comparison (bills.go, deposits.go and entries.go) and order
// matching (excess.go). Its own rules decide which files and rows are one document or booking, and what is at risk. Only a
// summary of each document stays in memory; those that resemble another or share an order are read again.
package scan

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"

	"github.com/edigw/edigw/internal/doc/ledger"
	"github.com/edigw/edigw/internal/platform/table"
)

// scan is the state of one run.
type scan struct {
	*workers
	options   Options
	files     []string
	suppliers register
	crowded   sync.Map // the items that partlyCompared has reported

	creditNotes func() bills // the live ones among the documents; built on first use

	mu        sync.Mutex // guards the remaining fields while files are read
	documents []*item
	orders    []*item // with their changes and responses
	entries   []*item
	progress  Progress
	result    Result
}

// Run scans files and folders. It fails only if a path does not exist, an option is invalid, the output is an input, or
// ctx ends. Any other fault is listed in Result.Unreadable.
func Run(ctx context.Context, paths []string, o Options) (*Result, error) {
	if fault, invalid := errors.AsType[*table.Error](o.Ledger.Check(ledger.Invoices)); invalid {
		return nil, errors.New(fault.Text)
	}
	s := &scan{workers: newWorkers(ctx), options: o, progress: Progress{Phase: Reading}}
	if err := s.listFiles(paths); err != nil {
		return nil, err
	}
	s.readAll()
	s.creditNotes = sync.OnceValue(s.indexCreditNotes)

	steps := []func(){s.suppliers.assignPartners, s.sortDocuments, s.post, s.compareInvoices, s.matchOrders, s.findOmittedDeposits,
		s.sortEntries, s.findBookings, s.findCarriedBalances, s.compareEntries, s.doubtSharedNumbers, s.applyCredits,
		s.listRepeatedRows, s.group}
	s.progress = Progress{Phase: Comparing, Total: len(steps)}
	for _, step := range steps {
		step()
		if err := ctx.Err(); err != nil {
			return nil, err
		}
		s.advance(1, 0)
	}

	r := s.result
	slices.SortFunc(r.Ledgers, func(a, b Ledger) int { return a.Source.compare(b.Source) })
	slices.SortFunc(r.Unreadable, func(a, b Unreadable) int {
		return cmp.Or(a.Source.compare(b.Source), cmp.Compare(a.Detail, b.Detail))
	})
	return &r, nil
}

// advance adds to the progress of the current phase.
func (s *scan) advance(done, total int) {
	if s.options.Progress == nil {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.progress.Done += done
	s.progress.Total += total
	s.options.Progress(s.progress)
}

func (s *scan) unreadable(source Source, cause Cause, detail string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.result.Unreadable = append(s.result.Unreadable, Unreadable{source, cause, detail})
}

func (s Source) compare(o Source) int {
	return cmp.Or(cmp.Compare(s.Path, o.Path), cmp.Compare(s.Inside, o.Inside), s.Message-o.Message, s.Row-o.Row)
}

// within returns the source of a file in the container s.
func (s Source) within(name string) Source {
	if s.Inside != "" && name != "" {
		s.Inside += " > "
	}
	s.Inside += name
	return s
}
