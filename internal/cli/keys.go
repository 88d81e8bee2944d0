package cli

import (
	"cmp"
	"context"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/user"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/platform/display"
	"github.com/edigw/edigw/internal/platform/usage"
	"github.com/edigw/edigw/internal/server"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/partners"
	"github.com/edigw/edigw/partners/keys"
)

// keysCommand connects to the database directly, so private keys never pass through the API. Access is controlled by
// the master key.
type keysCommand struct {
	Create keysCreate `cmd:"" help:"Create a private key with a self-signed certificate."`
	Import keysImport `cmd:"" help:"Import a private key and its certificate from PEM or PKCS#12."`
	Rotate keysRotate `cmd:"" help:"Create a private key to replace an existing one."`

	SignFrom keysSignFrom `cmd:"" help:"Change the date from which a private key is used for signing."`

	Retire  keysRetire  `cmd:"" help:"Retire a private key permanently."`
	Request keysRequest `cmd:"" help:"Print a certificate signing request for a private key."`
	Certify keysCertify `cmd:"" help:"Add a CA-issued certificate to a private key."`
	Show    keysShow    `cmd:"" help:"Print a private key's certificate chain in PEM format."`
	List    keysList    `cmd:"" help:"List all private keys, including retired ones."`
	Reseal  keysReseal  `cmd:"" help:"Re-encrypt all private keys with the current master key."`
}

// keyFlags select the database and the master key.
type keyFlags struct {
	server.MasterKeyConfig
	server.DatabaseConfig
}

// keyRef names a key.
type keyRef struct {
	Organisation string `arg:"" help:"Organisation ID."`
	Label        string `arg:"" help:"Label of the private key."`
}

// with opens the key store and calls do.
func (f keyFlags) with(a *app, do func(s *keys.Store) error) (err error) {
	exposed := a.exposedSecrets() // while the command has root's privileges
	if err := cmp.Or(a.findDatabase(&f.DatabaseConfig), a.findMasterKey(&f.MasterKeyConfig)); err != nil {
		return err
	}
	master, err := f.Master(a.grammar.DataDir, f.DatabaseConfig)
	if err != nil {
		return err
	}
	db, err := server.OpenDatabase(a.ctx, a.grammar.DataDir, f.DatabaseConfig, a.logger("text", "warn"))
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, db.Close(a.ctx)) }()
	if err := db.CheckSchema(a.ctx); err != nil {
		return err
	}
	for _, e := range exposed {
		a.progress("warning: %s", e)
	}
	return do(&keys.Store{Pool: db.Pool, Master: master})
}

// act runs do and writes the audit entry in one transaction.
func (f keyFlags) act(a *app, action, organisation, label string,
	do func(ctx context.Context, s *keys.Store, tx pgx.Tx, by string) (detail any, err error)) error {
	by := currentUser() // before root becomes the gateway's user
	return f.with(a, func(s *keys.Store) error {
		return pgx.BeginFunc(a.ctx, s.Pool, func(tx pgx.Tx) error {
			detail, err := do(a.ctx, s, tx, by)
			if err != nil {
				return err
			}
			text, err := json.Marshal(detail)
			if err != nil {
				return err
			}
			return (&accounts.Store{Pool: s.Pool}).Audit(a.ctx, tx,
				accounts.Entry{Who: by, Role: accounts.Admin, Action: action, Subject: organisation + " " + label, Detail: text})
		})
	})
}

// currentUser returns the name of the operating system user.
func currentUser() string {
	if u, err := user.Current(); err == nil && u.Username != "" {
		return u.Username
	}
	return "local"
}

// printKey prints a key that was created or changed.
func printKey(a *app, output string, k *keys.Key) error {
	if output == "json" {
		return a.json(server.DescribeKey(k))
	}
	now := time.Now()
	_, err := fmt.Fprintf(a.stdout, "%s for %s\n  fingerprint  %s\n  valid until  %s\n", k, strings.Join(k.Purposes, ", "),
		partners.Fingerprint(k.Present(now).Leaf()), display.Time(k.End()))
	if err == nil && k.From.After(now) {
		_, err = fmt.Fprintf(a.stdout, "  signs from   %s\n", display.Time(k.From))
	}
	if next := k.Next(now); err == nil && next != nil && next != k.Present(now) {
		from, _ := next.Window()
		_, err = fmt.Fprintf(a.stdout, "  then         %s from %s\n", partners.Fingerprint(next.Leaf()), display.Time(from))
	}
	return err
}

// signFlags set when a key starts signing.
type signFlags struct {
	SignFrom string `placeholder:"DATE" help:"When to start signing with the key: a UTC date, a time such as 2027-01-15T08:00:00Z, or \"now\". Required if another signing key already exists for the same purpose."`
}

func (f signFlags) at() (time.Time, error) { return dateOf("--sign-from", f.SignFrom) }

// dateOf parses a date (as midnight UTC), a time or "now". Empty text gives the zero time.
func dateOf(flag, text string) (time.Time, error) {
	if text == "" {
		return time.Time{}, nil
	}
	if text == "now" {
		return time.Now().UTC(), nil
	}
	for _, form := range []string{time.DateOnly, time.RFC3339} {
		if t, err := time.Parse(form, text); err == nil {
			return t.UTC(), nil
		}
	}
	return time.Time{}, usage.Errorf("%s must be a date such as 2027-01-15, a time such as 2027-01-15T08:00:00Z, or \"now\", not %q", flag, text)
}

type keysCreate struct {
	keyRef
	For       []string `required:"" placeholder:"PURPOSE" help:"Comma-separated purposes: as2_sign, as2_decrypt, as4_sign, as4_decrypt, tls_client, evidence_sign."`
	Algorithm string   `enum:"rsa-2048,rsa-3072,rsa-4096,ec-p256,ec-p384,ec-p521,ed25519,x25519" default:"rsa-3072" help:"Key algorithm: rsa-2048, rsa-3072, rsa-4096, ec-p256, ec-p384, ec-p521, ed25519 or x25519 (as4_decrypt only)."`
	Name      string   `placeholder:"NAME" help:"Common name of the certificate (default: the label)."`
	Days      int      `default:"730" help:"Validity period of the certificate, in days."`
	Output    string   `short:"o" enum:"table,json" default:"table" help:"Output format: table or json."`
	signFlags
	keyFlags
}

// daysOf converts days to a duration. The upper bound prevents overflow, which occurs at 292 years.
func daysOf(flag string, days int) (time.Duration, error) {
	const most = 200 * 365
	if days < 0 || days > most {
		return 0, usage.Errorf("%s must be a number of days from 0 to %d, not %d", flag, most, days)
	}
	return time.Duration(days) * 24 * time.Hour, nil
}

func (c *keysCreate) Run(a *app) error {
	from, err := c.at()
	if err != nil {
		return err
	}
	valid, err := daysOf("--days", c.Days)
	if err != nil {
		return err
	}
	var k *keys.Key
	err = c.act(a, "key.created", c.Organisation, c.Label,
		func(ctx context.Context, s *keys.Store, tx pgx.Tx, by string) (_ any, err error) {
			k, err = s.CreateTx(ctx, tx, keys.New{Organisation: c.Organisation, Label: c.Label, Purposes: c.For,
				Algorithm: c.Algorithm, CommonName: c.Name,
				Valid: valid, SignFrom: from, By: by})
			if err != nil {
				return nil, err
			}
			return server.DescribeKey(k), nil
		})
	if err != nil {
		return err
	}
	return printKey(a, c.Output, k)
}

type keysImport struct {
	keyRef
	File         string   `arg:"" help:"PKCS#12 file, PEM file with the key and its certificates, or - for standard input."`
	For          []string `required:"" placeholder:"PURPOSE" help:"Comma-separated purposes, as for \"keys create\"."`
	Chain        string   `placeholder:"FILE" help:"PEM file with the certificate chain, if it is not in the key file."`
	PasswordFile string   `placeholder:"FILE" help:"File that contains the PKCS#12 password."`
	Entry        string   `placeholder:"ALIAS" help:"Entry of a PKCS#12 store that has several private keys."`
	KeyUsage     string   `enum:"enforce,ignore" default:"enforce" help:"Whether to enforce or ignore the certificate's key usage extension."`
	Output       string   `short:"o" enum:"table,json" default:"table" help:"Output format: table or json."`
	signFlags
	keyFlags
}

func (c *keysImport) Run(a *app) error {
	from, err := c.at()
	if err != nil {
		return err
	}
	text, err := a.readAll(c.File)
	if err != nil {
		return err
	}
	password := ""
	if c.PasswordFile != "" {
		b, err := os.ReadFile(c.PasswordFile)
		if err != nil {
			return err
		}
		password = strings.TrimRight(string(b), "\r\n")
	}
	key, chain, err := keys.ReadEntry(text, password, c.Entry)
	if err != nil {
		return fmt.Errorf("%s: %w", c.File, err)
	}
	if c.Chain != "" {
		if chain, err = readChain(c.Chain); err != nil {
			return err
		}
	}
	var k *keys.Key
	err = c.act(a, "key.imported", c.Organisation, c.Label,
		func(ctx context.Context, s *keys.Store, tx pgx.Tx, by string) (_ any, err error) {
			k, err = s.ImportTx(ctx, tx, keys.New{Organisation: c.Organisation, Label: c.Label, Purposes: c.For, SignFrom: from,
				AnyUsage: c.KeyUsage == "ignore", By: by}, key, chain)
			if err != nil {
				return nil, err
			}
			return server.DescribeKey(k), nil
		})
	if err != nil {
		return err
	}
	return printKey(a, c.Output, k)
}

func readChain(file string) ([]*x509.Certificate, error) {
	text, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	chain, err := keys.ReadChain(text)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", file, err)
	}
	return chain, nil
}

type keysReseal struct{ keyFlags }

func (c *keysReseal) Run(a *app) error {
	n, lost := 0, 0
	err := c.act(a, "keys.resealed", "all", "keys", func(ctx context.Context, s *keys.Store, tx pgx.Tx, _ string) (_ any, err error) {
		n, lost, err = s.ResealTx(ctx, tx)
		return map[string]any{"keys": n, "lost": lost}, err
	})
	if err == nil && lost > 0 {
		a.progress("%d retired keys were skipped because their master key is lost", lost)
	}
	if err == nil {
		a.progress("%d keys re-encrypted; the previous master keys are no longer needed", n)
	}
	return err
}
