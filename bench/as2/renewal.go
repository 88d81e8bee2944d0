package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/edigw/edigw/bench/internal/cutover"
	"github.com/edigw/edigw/bench/internal/renewal"
	"github.com/edigw/edigw/bench/invoic"
	"github.com/edigw/edigw/bench/site"
)

// renew has OpenAS2 sign with certificates that the edigw binary at program does not know.
func (r *run) renew(ctx context.Context, program string) (err error) {
	ports, err := freeOpenAS2Ports()
	if err != nil {
		return err
	}
	yaml, err := r.partner([]string{alias(0)}, []string{fmt.Sprint("127.0.0.1:", ports.mdns)})
	if err != nil {
		return err
	}
	g, err := r.startProgram(ctx, site.Options{Program: program, Partners: yaml})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, g.Close(context.WithoutCancel(ctx))) }()
	return renewal.Test{Name: "OpenAS2", Gateway: g.Keyed, Tally: &r.Tally, Partner: sender, Purpose: "as2_sign",
		SendWithNewKey: func(ctx context.Context, first, last int64) (string, error) {
			renewed := *r
			renewed.keys = filepath.Join(r.work, fmt.Sprint("renewed-keys-", first))
			if err := errors.Join(os.CopyFS(renewed.keys, os.DirFS(r.keys)), makeKey(ctx, renewed.keys, sender)); err != nil {
				return "", err
			}
			o := &openAS2{dir: filepath.Join(r.work, fmt.Sprint("renewed-", first)), openAS2Ports: ports}
			return filepath.Join(renewed.keys, sender+".cert.pem"), renewed.sendRefused(ctx, o, g, first, last)
		}}.Run(ctx)
}

// sendRefused starts o, and has it send invoices until the gateway has refused them all.
func (r *run) sendRefused(ctx context.Context, o *openAS2, g *gateway, first, last int64) (err error) {
	partnerships := o.partnerships("http://"+g.Running.Address+"/as2", []variant{{name: "renewal", sign: "SHA256", encrypt: "AES128"}}, nil)
	if err := r.launchOpenAS2(ctx, o, sender, receiver, openAS2Config, partnerships); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, o.process.Stop()) }()
	for n := first; n <= last; n++ {
		if err := o.send(0, fmt.Sprintf("renewal_%d.edi", n), invoic.TwentyLines(n)); err != nil {
			return err
		}
	}
	return cutover.Await(ctx, int(last), func() (int, error) {
		refused, err := g.count(ctx, `select count(*) from delivery where verdict = 'refused'`)
		return int(refused), err
	})
}
