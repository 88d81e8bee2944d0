package cli

import (
	"context"
	"strings"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/platform/display"
	"github.com/edigw/edigw/internal/server"
	"github.com/edigw/edigw/partners"
	"github.com/edigw/edigw/partners/keys"
)

type keysRotate struct {
	keyRef
	To      string `required:"" placeholder:"LABEL" help:"Label of the new key."`
	Overlap int    `default:"30" placeholder:"DAYS" help:"Number of days after --sign-from during which the old key is still used for decryption."`
	Output  string `short:"o" enum:"table,json" default:"table" help:"Output format: table or json."`
	signFlags
	keyFlags
}

func (c *keysRotate) Run(a *app) error {
	from, err := c.at()
	if err != nil {
		return err
	}
	overlap, err := daysOf("--overlap", c.Overlap)
	if err != nil {
		return err
	}
	var k *keys.Key
	var named []string
	err = c.act(a, "key.rotated", c.Organisation, c.Label,
		func(ctx context.Context, s *keys.Store, tx pgx.Tx, by string) (_ any, err error) {
			k, err = s.RotateTx(ctx, tx, keys.Rotation{Organisation: c.Organisation, Label: c.Label, Successor: c.To,
				SignFrom: from, Overlap: overlap, By: by})
			if err != nil {
				return nil, err
			}
			named, err = partners.NamingKey(ctx, tx, c.Organisation, c.Label)
			return server.DescribeKey(k), err
		})
	if err != nil {
		return err
	}
	if len(named) > 0 {
		a.progress("key %s is the route.key of %s, and keeps signing for them; change that setting before the overlap ends",
			display.Printable(c.Label), strings.Join(named, ", "))
	}
	a.progress("send the new certificate to your partners; to print it, run edigw keys show %s %s", display.Printable(c.Organisation),
		display.Printable(c.To))
	return printKey(a, c.Output, k)
}

type keysSignFrom struct {
	keyRef
	Date   string `arg:"" help:"When to start signing: a UTC date, a time such as 2027-01-15T08:00:00Z, or \"now\"."`
	Output string `short:"o" enum:"table,json" default:"table" help:"Output format: table or json."`
	keyFlags
}

func (c *keysSignFrom) Run(a *app) error {
	from, err := dateOf("the date", c.Date)
	if err != nil {
		return err
	}
	var k *keys.Key
	err = c.act(a, "key.sign_from", c.Organisation, c.Label,
		func(ctx context.Context, s *keys.Store, tx pgx.Tx, _ string) (_ any, err error) {
			if k, err = s.SignFromTx(ctx, tx, c.Organisation, c.Label, from); err != nil {
				return nil, err
			}
			return server.DescribeKey(k), nil
		})
	if err != nil {
		return err
	}
	return printKey(a, c.Output, k)
}

type keysRetire struct {
	keyRef
	keyFlags
}

func (c *keysRetire) Run(a *app) error {
	var left []string
	err := c.act(a, "key.retired", c.Organisation, c.Label,
		func(ctx context.Context, s *keys.Store, tx pgx.Tx, _ string) (any, error) {
			k, err := s.RetireTx(ctx, tx, c.Organisation, c.Label)
			if err != nil {
				return nil, err
			}
			left, err = s.LeftTx(ctx, tx, k)
			return server.DescribeKey(k), err
		})
	if err == nil {
		a.progress("key %s of %s is retired", display.Printable(c.Label), display.Printable(c.Organisation))
	}
	if err == nil && len(left) > 0 {
		a.progress("%s now has no key for %s that all its active partners can use", display.Printable(c.Organisation), strings.Join(left, ", "))
	}
	return err
}
