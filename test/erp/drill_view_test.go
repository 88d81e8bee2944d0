//go:build integration && long && linux

package erp_test

import (
	"net/http"
	"slices"
	"testing"
	"time"

	"github.com/edigw/edigw/internal/api"
)

// view is the gateway's state, by document number. One reading serves all of the events that are waiting.
type view struct {
	payments  map[string]api.Payment
	delivered map[string]bool
	advices   map[string]api.ERPHandover
	items     map[string][]string
	booksRead time.Time
}

func (d *drill) view(t *testing.T) *view {
	v := &view{payments: map[string]api.Payment{}, delivered: map[string]bool{}, advices: map[string]api.ERPHandover{},
		booksRead: d.booksRead(t), items: d.queue(t)}
	for _, p := range list[api.Payment](t, d.site, "/payments?partner="+vendors[0].partner()+"&") {
		v.payments[p.Number] = p
	}
	for _, h := range list[api.ERPHandover](t, d.site, "/erp/handovers?state=delivered&") {
		v.delivered[h.Number] = true
	}
	for _, h := range list[api.ERPHandover](t, d.site, "/erp/handovers?advices=true&") {
		v.advices[h.Number] = h
	}
	return v
}

// booksRead returns when the gateway began its last successful read of the ERP's books.
func (d *drill) booksRead(t *testing.T) time.Time {
	var destination api.ERPDestination
	d.call(t, http.MethodGet, "/erp/destinations/books", nil, &destination)
	return destination.Books.ReadAt
}

// queue describes the items of the work queue, by document number.
func (d *drill) queue(t *testing.T) map[string][]string {
	items := map[string][]string{}
	for _, i := range list[api.QueueItem](t, d.site, "/queue?") {
		items[i.Number] = append(items[i.Number], i.Kind+" "+i.Cause+": "+i.Summary)
	}
	return items
}

// advance plays the waiting events that can happen now. The others wait for the next call, so no round waits for them.
func (d *drill) advance(t *testing.T) {
	v := d.view(t)
	d.waiting = slices.DeleteFunc(d.waiting, func(play func(*view) bool) bool { return play(v) })
}

// requestRead has the gateway read the clerk's latest changes now, instead of at its next periodic read.
func (d *drill) requestRead(t *testing.T) {
	if d.changed.After(d.requested) {
		d.requested = time.Now()
		d.refresh(t)
	}
}
