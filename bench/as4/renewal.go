package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/edigw/edigw/bench/internal/renewal"
	"github.com/edigw/edigw/bench/site"
)

// renew has phase4 sign with certificates that the edigw binary at program does not know.
func (r *run) renew(ctx context.Context, program string) (err error) {
	g, err := r.startProgram(ctx, site.Options{Program: program})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, g.Close(context.WithoutCancel(ctx))) }()
	m := base("rsa")
	m.URL = "http://" + g.Running.Address + "/as4"
	m.Encrypted, m.Compressed = true, true
	return renewal.Test{Name: "phase4", Gateway: g.Keyed, Tally: &r.Tally, Partner: m.From, Purpose: "as4_sign",
		SendWithNewKey: func(ctx context.Context, first, last int64) (string, error) {
			keys := filepath.Join(r.work, fmt.Sprint("renewed-keys-", first))
			if err := errors.Join(os.CopyFS(keys, os.DirFS(r.keys)), makeKey(ctx, keys, sender, keyPairs[0], r.rsa)); err != nil {
				return "", err
			}
			return filepath.Join(keys, sender+"-rsa-sign.cert.pem"), r.sendRefused(ctx, keys, m, first, last)
		}}.Run(ctx)
}

// sendRefused has phase4 send invoices with the given keys, and requires EBMS:0101 for each.
func (r *run) sendRefused(ctx context.Context, keys string, m message, first, last int64) (err error) {
	c, err := startClient(ctx, r.dir, keys, sender, receiver)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, c.process.Stop()) }()
	for n := first; n <= last; n++ {
		each := combination{message: m}
		if err := each.write(keys, int(n)); err != nil {
			return err
		}
		a, err := c.send(each.message)
		if err == nil {
			err = a.refused("EBMS:0101")
		}
		if err != nil {
			return fmt.Errorf("invoice %d: %w", n, err)
		}
	}
	return nil
}
