//go:build integration && long && linux

package drill_test

import (
	"fmt"
	"net/http"
)

// The users. None of them repeats a restrictive decision after a restore.
const (
	operator   = "operator"
	clerk      = "clerk"
	controller = "controller"
)

// loadRegister writes the entries of vendors, without the spare accounts that are closed before the given day.
func (r *run) loadRegister(day int, vendors ...*supplier) {
	var entries []object
	for _, s := range vendors {
		accounts := []string{s.account(0)}
		for later := day; later < r.days; later++ {
			if r.workdays[later].closes == s {
				accounts = append(accounts, s.account(spareAccount(later)))
			}
		}
		routes := append(s.partners(), portal.id())
		entries = append(entries, object{"vendor_number": fmt.Sprint(70000 + s.n), "name": s.name(), "partners": routes,
			"identifiers": []string{s.gln(), s.vatID()}, "accounts": accounts, "payment_days": 30})
	}
	r.call(operator, http.MethodPost, "/organisations/north/suppliers", object{"suppliers": entries}, nil)
}

func (r *run) closeAccount() {
	r.loadRegister(r.today+1, r.workdays[r.today].closes)
	r.counts["closed accounts"]++
}

func (r *run) placeHolds() {
	for _, f := range r.workdays[r.today].holds {
		r.call(operator, http.MethodPost, "/retention/holds", object{"partner": f.from.id(), "message_id": f.messageID(), "reason": "Tax audit"}, nil)
		r.held[f] = true
		r.counts["legal holds"]++
	}
}

// decideInvoices carries out the verdicts on the morning's invoices.
func (r *run) decideInvoices() {
	for _, files := range r.workdays[r.today].shifts[morning] {
		i := files[len(files)-1].invoice
		if i == nil || i.day != r.today || i.verdict != toReject && i.verdict != toRelease {
			continue
		}
		found := r.list("/documents?number=" + i.number)
		if len(found) != 1 {
			r.t.Fatal(r.describe(i, fmt.Sprint("has these documents: ", found)))
		}
		if i.verdict == toReject {
			r.decide(clerk, "reject", found[0].Document)
			r.locked(func() { r.decided[i] = true })
			r.counts["rejections"]++
			continue
		}
		booked := false
		r.locked(func() {
			r.decided[i] = true
			booked = r.live(i) != nil // the oracle has reported that
		})
		if !booked && r.decide(clerk, "release", found[0].Document) != "released" {
			r.decide(controller, "release", found[0].Document)
		}
		r.counts["releases"]++
	}
}

func (r *run) decide(person, action, document string) (status string) {
	request := object{"action": action, "invoices": []object{{"document_id": document}}, "note": "Checked with the buyer"}
	if action == "release" {
		request["confirmation"] = "Called the supplier's known number"
	}
	var result page
	r.call(person, http.MethodPost, "/payments/decisions", request, &result)
	return result.Items[0].Status
}

// dismissCopies decides half of the held or blocked copies of invoices that the ERP has. The others stay in the queue. It
// also decides the drifts of the plain organisation.
func (r *run) dismissCopies() {
	isDue := func(number string) (due bool) {
		i := r.byNumber[number]
		if i == nil || i.verdict == toCancel { // a cancellation by another route is held too, and is not a copy
			return false
		}
		r.locked(func() { due = i.cents%2 == 0 && r.live(i) != nil && r.live(i).amount == i.cents })
		return due
	}
	for _, alert := range r.list("/drift?state=open&subjects=true") {
		r.noteQueued(alert.Subject.Number, "drift "+alert.Kind)
		if isDue(alert.Subject.Number) || r.plain.noteDecision(alert.Subject.Number) {
			r.call(clerk, http.MethodPost, "/drift/"+alert.Alert+"/decide", object{"decision": "keep_original", "reason": "sent_by_mistake"}, nil)
			r.counts["drift decisions"]++
		}
	}
	for _, p := range r.list("/payments?status=blocked") {
		r.noteQueued(p.Number, "payment "+p.Reasons[0].Code)
		if isDue(p.Number) && r.dayOf(p.ReceivedAt) > r.byNumber[p.Number].day {
			r.decide(clerk, "reject", p.Document)
			r.counts["rejected copies"]++
		}
	}
}

// confirm gives a confirmation as soon as the gateway is ready for it.
func (r *run) confirm(path string) {
	r.await(func() string {
		err := r.try(operator, http.MethodPost, path, object{"note": "Checked"}, nil)
		if hasStatus(err, http.StatusConflict) {
			return path + " is refused"
		}
		must(r.t, err)
		return ""
	})
}
