//go:build integration && long && linux

package drill_test

import (
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
)

// disturb inserts the upgrade, purges, moves, restores and faults at random points of each day's steps. The previous release
// runs again on one evening.
func (r *run) disturb(days, evenings [][]func()) {
	random := rand.New(rand.NewPCG(r.seed, 2))
	// insert adds a step at or after an index, and returns the index that follows it.
	insert := func(day, from int, step func()) int {
		at := from + random.IntN(len(days[day])-from+1)
		days[day] = slices.Insert(days[day], at, step)
		return at + 1
	}
	upgraded := insert(r.upgradeDay, 0, func() { r.upgrade(r.gateways[0]) })
	insert(r.upgradeDay, upgraded, func() {
		r.upgrade(r.gateways[1])
		r.connectERP(r.program)
	})
	days[r.upgradeDay] = append(days[r.upgradeDay], r.addPlainOrganisation)

	first := r.upgradeDay + 1
	for day := first; day < r.days; day++ {
		if random.IntN(3) > 0 { // at night, so that the whole day sees its effect
			days[day] = slices.Insert(days[day], 0, r.purge)
		} else {
			insert(day, 0, r.purge)
		}
	}
	for _, s := range append([]*supplier{dormant}, r.vendors[:r.suppliers]...) {
		move := r.movePartner
		if s.hasSuccessor() {
			move = r.moveAddress
		} else if s != dormant && s.n%10 != []int{2, 6, 7}[r.seed%3] { // these use HTTP, and differ in their retention
			continue
		}
		day := first
		if s != dormant {
			day += random.IntN(r.days - first)
		}
		insert(day, 0, func() {
			r.awaitReceipts()
			move(s)
			r.unsaved = append(r.unsaved, change{moved: s, move: move})
		})
	}
	var lastDays, sameDays []int // on which a backup of the previous or of the same working day can be restored
	for day := r.days - 1; day >= first; day-- {
		if r.followsClosely(day) && day > first {
			lastDays = append(lastDays, day)
		} else if !r.followsClosely(day + 1) {
			sameDays = append(sameDays, day)
		}
	}
	random.Shuffle(len(sameDays), func(i, j int) { sameDays[i], sameDays[j] = sameDays[j], sameDays[i] })
	lastDays = lastDays[:r.restores/2]
	for n, day := range lastDays {
		days[day-1] = slices.Insert(days[day-1], 0, r.pauseSubscriber)
		if n == 0 {
			days[day-1] = append(days[day-1], func() { r.backUp(r.dumpForNewCluster) })
			days[day] = append(days[day], func() { r.restoreOldBackup(true) })
			continue
		}
		insert(day-1, len(days[day-1])/2, func() { r.backUp(r.site.BaseBackup) })
		insert(day, 0, func() { r.restoreOldBackup(false) })
	}
	for n, day := range sameDays[:r.restores-len(lastDays)] {
		at := 0
		if n > 0 { // the first restore loses a whole day
			at = random.IntN(len(days[day]) / 2)
		}
		resumeFirst := random.IntN(2) == 0
		days[day] = slices.Insert(days[day], at, func() {
			if (r.seed+uint64(n))%3 == 0 {
				r.backUp(r.site.Dump)
			} else {
				r.backUp(r.site.BaseBackup)
			}
		})
		if n%2 == 0 {
			at = len(days[day]) - 1
		}
		insert(day, at+1, func() { r.restoreTodaysBackup(resumeFirst) })
	}
	rollbackDay := sameDays[random.IntN(len(sameDays))]
	evenings[rollbackDay] = slices.Concat([]func(){r.rollBack}, evenings[rollbackDay], []func(){r.upgradeAgain})
	for n := range r.faults {
		f := faults[n%len(faults)]
		g := random.IntN(2)
		insert(random.IntN(r.days), 0, func() {
			f.inject(r, r.gateways[g])
			r.counts[f.name]++
		})
	}
}

var faults = []struct {
	name   string
	inject func(*run, *gateway)
}{
	{"kills of one gateway", func(r *run, g *gateway) {
		r.kill(g)
		r.start(g)
	}},
	{"kills of both gateways", func(r *run, _ *gateway) {
		r.kill(r.gateways...)
		r.start(r.gateways...)
	}},
	{"kills of PostgreSQL", func(r *run, _ *gateway) {
		must(r.t, r.site.KillServer())
		must(r.t, r.site.StartServer(r.t.Context()))
	}},
	{"cuts of all database connections", func(r *run, _ *gateway) {
		r.exec(`select pg_terminate_backend(pid) from pg_stat_activity where backend_type = 'client backend' and pid <> pg_backend_pid()`)
	}},
	{"losses of ERP responses", func(r *run, _ *gateway) { r.erp.unanswered.Store(2) }},
	{"ERP outages", func(r *run, _ *gateway) { r.erp.unavailable.Store(2) }},
}

func (r *run) exec(sql string) {
	r.site.Pool.Reset() // a fault may have broken its connections
	_, err := r.site.Pool.Exec(r.t.Context(), sql)
	must(r.t, err)
}

func (r *run) upgrade(g *gateway) {
	r.stop(g)
	g.program = r.program
	r.start(g)
	r.counts["upgraded gateways"]++
}

// purge repeats a failed run, because a busy machine or an earlier fault can make a statement fail.
func (r *run) purge() {
	for range 3 {
		if r.purgeOnce() {
			r.counts["purges"]++
			return
		}
	}
	r.t.Fatal("the purge keeps failing")
}

func (r *run) purgeOnce() (done bool) {
	var report struct {
		ID            string `json:"run_id"`
		State, Reason string
		Steps         []struct {
			Kind, Reason string
			Rows         int
		}
	}
	r.call(operator, http.MethodPost, "/retention/purge", nil, &report)
	r.await(func() string {
		report.Steps = nil
		r.call(operator, http.MethodGet, "/retention/runs/"+report.ID, nil, &report)
		if report.State == "running" {
			return fmt.Sprint("the purge is at ", report.Steps)
		}
		return ""
	})
	if report.State != "done" {
		r.t.Logf("day %d: the purge ended as %s: %s", r.today, report.State, report.Reason)
	}
	for _, step := range report.Steps {
		if step.Reason == "" && slices.Contains(purgedKinds, step.Kind) {
			r.counts["purged "+step.Kind] += step.Rows
		}
	}
	return report.State == "done"
}

// purgedKinds is the evidence of which a disturbed run must lose some.
var purgedKinds = []string{"payloads", "keys", "guards", "documents", "originals"}

func (r *run) partnerOf(s *supplier) string {
	if r.moved[s] {
		return s.successor()
	}
	return s.id()
}

func (r *run) patchPartner(id string, changes object) {
	var partner struct{ Revision int }
	r.call(operator, http.MethodGet, "/partners/"+id, nil, &partner)
	must(r.t, r.try(operator, http.MethodPatch, "/partners/"+id, changes, nil,
		"Content-Type", "application/merge-patch+json", "If-Match", fmt.Sprintf(`"%d"`, partner.Revision)))
}

// moveAddress moves a supplier's interchange address to another partner.
func (r *run) moveAddress(s *supplier) {
	r.patchPartner(s.id(), object{"identifiers": []object{}})
	r.patchPartner(s.successor(), object{"identifiers": []object{{"qualifier": "14", "id": s.gln()}}})
	// A gateway that has not yet seen the change would refuse the supplier's files.
	r.stop(r.gateways...)
	r.start(r.gateways...)
	r.moved[s] = true
	r.counts["moved addresses"]++
}

// movePartner moves a partner to an organisation without a register.
func (r *run) movePartner(s *supplier) {
	r.patchPartner(s.id(), object{"organisation": "south"})
	r.counts["moved partners"]++
}
