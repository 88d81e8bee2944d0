// Command sandbox runs a temporary Tryton for trying edigw's adapter, and acts as its accountant.
//
//	go run ./test/erp/sandbox                      start Tryton and print its URL; Ctrl-C deletes it
//	go run ./test/erp/sandbox URL list             list the supplier invoices
//	go run ./test/erp/sandbox URL post|pay NUMBER  post or pay the invoice with the supplier's number
//	go run ./test/erp/sandbox URL tax PERCENT      add a VAT rate
//	go run ./test/erp/sandbox URL supplier CODE NAME IDENTIFIER [ACCOUNT...]
package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"syscall"

	"github.com/shopspring/decimal"

	"github.com/edigw/edigw/internal/payables/erp/tryton/rpc"
	"github.com/edigw/edigw/internal/postgres/embeddedpg"
	"github.com/edigw/edigw/internal/testkit/tryton"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	var err error
	if len(os.Args) == 1 {
		err = serve(ctx)
	} else {
		err = act(ctx, os.Args[1], os.Args[2:])
	}
	if stop(); err != nil {
		fmt.Fprintln(os.Stderr, "sandbox:", err)
		os.Exit(1)
	}
}

func serve(ctx context.Context) (err error) {
	dir, err := os.MkdirTemp("", "edigw-tryton-")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	if err := os.Chmod(dir, 0o711); err != nil { // PostgreSQL may run as another user
		return err
	}
	database, err := embeddedpg.Start(ctx, embeddedpg.Options{DataDir: filepath.Join(dir, "postgresql"), Unsafe: true})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, database.Stop(context.WithoutCancel(ctx))) }()
	fmt.Println("Starting Tryton. The first time takes a few minutes.")
	server, err := tryton.Launch(ctx, database.URL(), dir)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, server.Kill()) }()
	if err := server.AddSupplier(ctx, tryton.Supplier{Code: "70012", Name: "Muster Kaffee GmbH", Currency: "EUR", PaymentDays: 30,
		Identifiers: []string{"9520001000010", "DE999999999"}, Accounts: []string{"DE89370400440532013000"}}); err != nil {
		return err
	}
	fmt.Printf("URL:        %s\nDatabase:   %s\nUsers:      %s (for edigw) and admin\nPassword:   %s\nPostgreSQL: %s\n",
		server.URL, server.Database, tryton.User, tryton.Password, database.URL())
	<-ctx.Done()
	return nil
}

func act(ctx context.Context, url string, args []string) error {
	usage := errors.New("usage: sandbox [URL list | post NUMBER | pay NUMBER | tax PERCENT | supplier CODE NAME IDENTIFIER [ACCOUNT...]]")
	if len(args) == 0 {
		return usage
	}
	admin, err := tryton.Connect(ctx, url+"/"+embeddedpg.Database)
	if err != nil {
		return err
	}
	switch verb := args[0]; {
	case verb == "list":
		return list(ctx, admin)
	case (verb == "post" || verb == "pay") && len(args) == 2:
		id, err := admin.Find(ctx, args[1])
		if err != nil {
			return err
		} else if verb == "post" {
			return admin.Post(ctx, id)
		}
		return admin.Pay(ctx, id)
	case verb == "tax" && len(args) == 2:
		if _, err := decimal.NewFromString(args[1]); err != nil {
			return err
		}
		return admin.AddTax(ctx, "VAT", "S", args[1])
	case verb == "supplier" && len(args) >= 4:
		return admin.AddSupplier(ctx, tryton.Supplier{Code: args[1], Name: args[2], Identifiers: args[3:4], Accounts: args[4:]})
	}
	return usage
}

func list(ctx context.Context, admin *tryton.Admin) error {
	var invoices []struct {
		Number, Reference, State string
		Party                    struct{ Name string } `json:"party."`
		Total                    rpc.Decimal           `json:"total_amount"`
		Tax                      rpc.Decimal           `json:"tax_amount"`
	}
	err := admin.Client.Search(ctx, &invoices, "account.invoice", nil, "number", "reference", "state", "party.name", "total_amount", "tax_amount")
	for _, i := range invoices {
		fmt.Printf("%-16s %-24s %-9s total %10s  tax %8s  %s\n", i.Reference, i.Party.Name, i.State, i.Total.StringFixed(2), i.Tax.StringFixed(2), i.Number)
	}
	return err
}
