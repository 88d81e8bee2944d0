package demo

import (
	"bytes"
	"context"
	"crypto/x509"
	"encoding/base64"
	"log/slog"
	"path/filepath"
	"time"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/cli/sending"
	"github.com/edigw/edigw/internal/server"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/transport/client"
	"github.com/edigw/edigw/partners"
)

// The IDs under which the two gateways know each other. Each is also the ID of the other gateway's organisation.
const (
	supplierPartner = "blue-ridge"
	buyerPartner    = "nordhandel"
)

// Config returns the settings of a demo gateway with the given data directory. It may send only to this machine and to
// public addresses.
func Config(dataDir string, listen server.ListenConfig) (server.Config, error) {
	master, err := masterKey(dataDir)
	return server.Config{
		DataDir:            dataDir,
		ListenConfig:       listen,
		MasterKeyConfig:    server.MasterKeyConfig{MasterKey: master},
		DatabaseConfig:     server.DatabaseConfig{DatabaseConnections: 20},
		IntakeConfig:       server.IntakeConfig{MaxBody: 64 << 20, SpoolCap: 1 << 30},
		WorkerConfig:       server.WorkerConfig{Workers: 1},
		SubscriptionConfig: server.SubscriptionConfig{AllowTargets: []string{"127.0.0.1"}},
	}, err
}

func supplierDir(dataDir string) string { return filepath.Join(dataDir, "supplier") }

// StartSupplier starts the second gateway, which plays the supplier, below the data directory of the first. The caller
// must stop it.
func StartSupplier(ctx context.Context, dataDir string, lookupEnv func(string) (string, bool), log *slog.Logger) (*server.Server, error) {
	c, err := Config(supplierDir(dataDir), server.ListenConfig{Listen: "127.0.0.1:0", OpsListen: "127.0.0.1:0"})
	if err != nil {
		return nil, err
	}
	c.LookupEnv, c.Log = lookupEnv, log.With("gateway", supplierPartner)
	return server.Start(ctx, c)
}

// side is one of the two gateways that exchange documents over AS2.
type side struct {
	*server.Server
	api     sending.Client
	partner string // the ID of the other side
}

// connectSupplier makes the two gateways partners of each other, and sets d.buyer and d.supplier.
func (d *demo) connectSupplier(by accounts.Identity) error {
	supplierAPI, err := client.New(client.Endpoint{DataDir: supplierDir(d.options.DataDir)})
	if err != nil {
		return err
	}
	d.buyer = side{d.Server, sending.Client{Client: d.api}, supplierPartner}
	d.supplier = side{d.options.Supplier, sending.Client{Client: supplierAPI}, buyerPartner}
	if err := d.configure(by, d.supplier, "supplier_gateway.yaml", d.buyer, d.ours); err != nil {
		return err
	}
	theirs, err := ownKey(d.ctx, d.supplier.Server, supplierPartner, by)
	if err != nil {
		return err
	}
	return d.configure(by, d.buyer, "supplier.yaml", d.supplier, theirs)
}

// configure applies a sample configuration to s, with the AS2 URL and the certificate of the other side.
func (d *demo) configure(by accounts.Identity, s side, sample string, other side, certificate *x509.Certificate) error {
	text, err := d.file(sample, d.run)
	if err != nil {
		return err
	}
	text = bytes.ReplaceAll(text, []byte("@URL@"), []byte(other.Access.Ingress+"/as2"))
	text = bytes.ReplaceAll(text, []byte("@CERTIFICATE@"), []byte(base64.StdEncoding.EncodeToString(certificate.Raw)))
	_, err = s.Admin.Apply(d.ctx, by, text, nil, partners.ByConsole)
	return err
}

// submit submits a document for the other side.
func (s side) submit(ctx context.Context, key string, text []byte) (*api.Submission, error) {
	return s.api.Submit(ctx, s.partner, key, edi.Bytes(text))
}

// await waits for the final status of a submission, and updates it.
func (s side) await(ctx context.Context, sent *api.Submission) (err error) {
	sent.Message, err = s.api.Await(ctx, sent.Message, time.Now().Add(time.Minute))
	return err
}
