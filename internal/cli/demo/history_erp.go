package demo

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"time"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/internal/transport/client"
)

// The history's ERP imports released invoices from a folder, and reports their status through the API.
const (
	historyERP     = "erp"
	historyERPPath = "/erp/destinations/" + historyERP
)

func (r *replay) connectERP(local *client.Client, dataDir string) error {
	r.erpInbox = filepath.Join(dataDir, "export", historyERP)
	_, err := local.Call(r.ctx, http.MethodPut, historyERPPath, nil, api.ERPSettings{
		Kind:     "folder",
		Settings: map[string]string{"folder": historyERP, "confirm_within": "120h"}, // it imports nothing at weekends
		ThreeWay: new(false),
	}, nil)
	return err
}

// handOver waits until the released invoices are in the ERP's folder.
func (r *replay) handOver() error {
	return r.await("the hand-over to the ERP", func() (bool, error) {
		if err := r.CatchUp(r.ctx); err != nil {
			return false, err
		}
		var destination api.ERPDestination
		_, err := r.users[clerkUser].Call(r.ctx, http.MethodGet, historyERPPath, nil, nil, &destination)
		return destination.InProgress == 0, err
	})
}

// book imports and books the released invoices. The others wait for a later run.
func (r *replay) book() error {
	if err := r.handOver(); err != nil {
		return err
	}
	var waiting []*purchase
	for _, p := range r.unbooked {
		switch booked, err := r.importInvoice(p); {
		case err != nil:
			return fmt.Errorf("book invoice %s: %w", p.number, err)
		case booked:
			r.unpaid = append(r.unpaid, p)
		default:
			waiting = append(waiting, p)
		}
	}
	r.unbooked = waiting
	return nil
}

func (r *replay) importInvoice(p *purchase) (booked bool, err error) {
	if released, err := r.isReleased(p); !released {
		return false, err
	}
	var h api.ERPHandover
	if err := r.callAbout(p, http.MethodGet, "handover", nil, &h); err != nil || h.State != "delivered" {
		return false, err
	}
	file := h.ID.String() + ".xml"
	if err := os.Rename(filepath.Join(r.erpInbox, file), filepath.Join(r.erpInbox, "taken", file)); err != nil {
		return false, err
	}
	r.entries++
	report := api.NewReport{Is: documents.Posted, Number: fmt.Sprintf("AP-%05d", r.entries), Note: "Booked against order " + p.order}
	return true, r.callAbout(p, http.MethodPost, "report", report, nil)
}

// pay reports the booked invoices that are three weeks old, and still released, as paid.
func (r *replay) pay() error {
	report := api.NewReport{Is: documents.Paid, Note: "Payment run of " + r.now.Format(time.DateOnly)}
	for len(r.unpaid) > 0 && r.now.Sub(r.unpaid[0].issued) > 21*day {
		released, err := r.isReleased(r.unpaid[0])
		if released {
			err = r.callAbout(r.unpaid[0], http.MethodPost, "report", report, nil)
		}
		if err != nil {
			return err
		}
		r.unpaid = r.unpaid[1:]
	}
	return nil
}

func (r *replay) isReleased(p *purchase) (bool, error) {
	var payment api.Payment
	err := r.callAbout(p, http.MethodGet, "payment", nil, &payment)
	return err == nil && payment.Status == "released", err
}

// callAbout calls a route of the purchase's invoice as the ERP.
func (r *replay) callAbout(p *purchase, method, route string, body, result any) error {
	_, err := r.users[erpUser].Call(r.ctx, method, api.Path("documents", r.peers.document(p.number), route), nil, body, result)
	return err
}
