//go:build integration && long && linux

package erp_test

import (
	"regexp"
	"testing"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/internal/payables/erp/odoo"
	"github.com/edigw/edigw/internal/payables/erp/tryton"
	"github.com/edigw/edigw/internal/testkit/erptest"
	odootest "github.com/edigw/edigw/internal/testkit/odoo"
	"github.com/edigw/edigw/internal/testkit/pgtest"
	trytontest "github.com/edigw/edigw/internal/testkit/tryton"
)

var products = []product{{
	kind: tryton.Kind(),
	launch: func(t *testing.T) (erptest.System, *pgxpool.Pool) {
		server := trytontest.Start(t)
		return server, pgtest.Pool(t, server.DatabaseURL)
	},
	enforcesBlocks:   true,
	invoiceTable:     "account_invoice",
	orderTables:      []string{"purchase_purchase", "purchase_line"},
	writes:           []string{"model.document.incoming.process", "model.account.invoice.write", "model.document.incoming.create"},
	createdSuppliers: `select count(*) from party_party p join res_user u on u.id = p.create_uid where u.login = 'edigw'`,
	activateAccount:  `update bank_account_number set active = $2 where number = $1`,
}, {
	kind: odoo.Kind(),
	launch: func(t *testing.T) (erptest.System, *pgxpool.Pool) {
		server := odootest.Start(t)
		return server, server.Tables
	},
	writes:           []string{"/json/2/account.move/load", "/json/2/ir.attachment/create"},
	invoiceTable:     "account_move",
	orderTables:      []string{"purchase_order", "purchase_order_line"},
	specifics:        (*contract).testOdoo,
	createdSuppliers: `select count(*) from res_partner p join res_users u on u.id = p.create_uid where u.login = 'edigw'`,
	activateAccount:  `update res_partner_bank set allow_out_payment = $2 where acc_number = $1`,
}}

var readingCall = regexp.MustCompile(`^common\.|[./](get_|search|check_|on_?change)|(read|_get)$`)

func isWrite(call *erptest.Call) bool { return !readingCall.MatchString(call.Method) }

func forEachERP(t *testing.T, test func(*testing.T, product)) { forEach(t, products, test) }

func forEach(t *testing.T, products []product, test func(*testing.T, product)) {
	t.Parallel()
	for _, p := range products {
		t.Run(p.kind.Name, func(t *testing.T) {
			t.Parallel()
			test(t, p)
		})
	}
}
