package server

import (
	"context"
	"crypto/rand"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"net/netip"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/platform/display"
	"github.com/edigw/edigw/internal/platform/durable"
	"github.com/edigw/edigw/internal/platform/periodic"
	"github.com/edigw/edigw/internal/postgres/pgtx"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/transport/client"
)

// localUser owns the token in api.json.
const localUser = accounts.Local

// The local token expires after localTokenLifetime unless a running gateway renews it.
const (
	localTokenLifetime      = 7 * 24 * time.Hour
	localTokenRenewInterval = 12 * time.Hour
)

// localToken is the token in api.json. After the start, only keepLocalToken uses it.
type localToken struct {
	plain string // empty if there is none
	id    uuid.UUID
}

// writeLocalAccess writes the addresses and an administrator token to api.json, and the [DatabaseUse], for the local
// command line.
func (s *Server) writeLocalAccess(ctx context.Context) error {
	if err := s.recordDatabase(); err != nil {
		return err
	}
	s.Access.URL, s.Access.Ingress = reachable(s.Access.URL), reachable(s.Access.Ingress)
	err := s.storeLocalToken(ctx)
	s.Access.Token = s.token.plain
	return err
}

// storeLocalToken writes api.json. It reuses the file's token if the database accepts it, and otherwise revokes and
// replaces it.
func (s *Server) storeLocalToken(ctx context.Context) error {
	dir := s.config.DataDir
	known := ""
	if old, err := client.ReadLocalAccess(dir); err == nil {
		known = old.Token
	}
	label, err := localLabel(dir)
	if err != nil {
		return err
	}
	plain, id, err := s.issueLocalToken(ctx, label, known)
	switch {
	case errors.Is(err, accounts.ErrUnfit): // the local user is disabled or has a lower role
		s.log.Info("no local command-line token was issued", "because", err)
	case err != nil:
		return err
	}
	access := s.Access
	access.Token = plain
	switch err := WritePrivateJSON(client.LocalAccessFile(dir), access); {
	case isDiskFull(err): // the gateway can still receive, and report the disk
		s.log.Error("the data directory is full; local commands may need --api and a token", "err", err)
	case err != nil:
		return fmt.Errorf("write the local access file: %w", err)
	}
	s.token = localToken{plain, id}
	return nil
}

// issueLocalToken waits for other gateways that start at the same time, because all of them lock the local user.
func (s *Server) issueLocalToken(ctx context.Context, label, known string) (plain string, id uuid.UUID, err error) {
	for {
		plain, id, err = s.Admin.accounts.StandingToken(ctx, accounts.Identity{Person: "edigw serve", Role: accounts.Admin},
			accounts.NewToken{Person: localUser, Role: accounts.Admin, Label: label,
				Expires: s.Admin.clock.Now().Add(localTokenLifetime)}, known)
		if !pgtx.IsLockTimeout(err) {
			return plain, id, err
		}
		s.log.Warn("waiting for a database lock to issue the local command-line token")
	}
}

// localLabel returns the token label of a data directory, made of the host name and a random ID stored in the
// directory. Host names are often localhost, and a copied directory has the same ID, so both are needed.
func localLabel(dir string) (string, error) {
	host, err := os.Hostname()
	if err != nil {
		return "", err
	}
	file := dataDirIDFile(dir)
	number, err := readDataDirID(file)
	if errors.Is(err, fs.ErrNotExist) {
		b := make([]byte, 8)
		if _, err := rand.Read(b); err != nil {
			return "", err
		}
		number = hex.EncodeToString(b)
		err = WritePrivateJSON(file, number)
	}
	if err != nil {
		return "", fmt.Errorf("%s: %w; remove the file, and the gateway will create a new one when it next starts", file, err)
	}
	if runes := []rune(display.Printable(host)); len(runes) > 24 {
		host = string(runes[:24])
	}
	return fmt.Sprintf("command line of %s, %s", display.Printable(host), number), nil
}

func dataDirIDFile(dir string) string { return filepath.Join(dir, "folder") }

func readDataDirID(file string) (string, error) {
	b, err := os.ReadFile(file)
	if err != nil {
		return "", err
	}
	text := strings.Trim(string(b), "\" \r\n") // the file is a JSON string
	if raw, err := hex.DecodeString(text); err != nil || len(raw) != 8 {
		return "", errors.New("expected an ID of 16 hex digits")
	}
	return text, nil
}

// keepLocalToken renews the local token while the server runs, and after a restore, whose backup may lack it. If api.json
// is deleted or holds another token, the token is left to expire.
func (s *Server) keepLocalToken(ctx context.Context, restores int64) {
	renewed := time.Now()
	periodic.RunDelayed(ctx, time.Second, func() {
		detected := s.database.mark.Load().Restores()
		restored := detected != restores
		if !restored && time.Since(renewed) < localTokenRenewInterval {
			return
		}
		renewed = time.Now()
		err := s.renewLocalToken(ctx, restored)
		if err != nil && ctx.Err() == nil {
			s.log.Warn("failed to renew the local command-line token", "error", err)
		}
		if err == nil || errors.Is(err, errTokenRemoved) {
			restores = detected
		}
	})
}

var errTokenRemoved = errors.New("the token was removed from its file")

// renewLocalToken extends the token. Only after a restore does it replace one that is no longer valid.
func (s *Server) renewLocalToken(ctx context.Context, restored bool) error {
	if s.token.plain == "" {
		return nil
	}
	switch at, err := client.ReadLocalAccess(s.config.DataDir); {
	case err != nil:
		return fmt.Errorf("%w: %w", errTokenRemoved, err)
	case at.Token != s.token.plain:
		return fmt.Errorf("%w: %s contains a different one", errTokenRemoved, client.LocalAccessFile(s.config.DataDir))
	case restored:
		return s.storeLocalToken(ctx)
	}
	return s.Admin.accounts.ProlongToken(ctx, s.token.id, s.Admin.clock.Now().Add(localTokenLifetime))
}

// reachable replaces a wildcard address with 127.0.0.1. The IPv6 wildcard also accepts IPv4.
func reachable(bound string) string {
	u, err := url.Parse(bound)
	if err != nil {
		return bound
	}
	if ip, err := netip.ParseAddr(u.Hostname()); err == nil && ip.IsUnspecified() {
		u.Host = net.JoinHostPort("127.0.0.1", u.Port())
	}
	return u.String()
}

// WritePrivateJSON atomically writes v to a file that only its owner can read.
func WritePrivateJSON(path string, v any) error {
	text, err := display.IndentedJSON(v)
	if err != nil {
		return err
	}
	return writePrivateFile(path, text)
}

func writePrivateFile(path string, text []byte) error {
	if err := durable.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return err
	}
	return durable.WriteFile(path, text)
}
