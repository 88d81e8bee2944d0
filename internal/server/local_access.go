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

	"github.com/edigw/edigw/accounts"
	"github.com/edigw/edigw/internal/client"
	"github.com/edigw/edigw/internal/display"
	"github.com/edigw/edigw/internal/periodic"
)

// localUser acts with the token that the gateway leaves on its own machine.
const localUser = accounts.Local

// localTokenHolds is how long that token holds after the gateway is gone; while it
// runs it prolongs it each localTokenEvery.
const (
	localTokenLifetime      = 7 * 24 * time.Hour
	localTokenRenewInterval = 12 * time.Hour
)

// writeLocalAccess writes address and an administrator's token where the command line
// of this machine finds them. A data folder has one: that of an earlier start is
// kept, and where its file is gone it is revoked.
func (s *Server) writeLocalAccess(ctx context.Context) error {
	dir := s.config.DataDir
	known := ""
	if old, err := client.ReadLocalAccess(dir); err == nil {
		known = old.Token
	}
	label, err := localLabel(dir)
	if err != nil {
		return err
	}
	plain, id, err := s.Admin.accounts.StandingToken(ctx, accounts.Identity{Person: "edigw serve", Role: accounts.Admin},
		accounts.NewToken{Person: localUser, Role: accounts.Admin, Label: label, Expires: s.Admin.clock.Now().Add(localTokenLifetime)}, known)
	switch {
	case errors.Is(err, accounts.ErrUnfit): // somebody has disabled him, or left him a lesser role
		s.log.Info("the command line of this machine has no token of its own", "because", err)
	case err != nil:
		return err
	default:
		s.Access.Token, s.tokenID = plain, id
	}
	s.Access.URL, s.Access.Ingress = reachable(s.Access.URL), reachable(s.Access.Ingress)
	if err := WritePrivateJSON(client.LocalAccessFile(dir), s.Access); err != nil {
		return fmt.Errorf("leave the address for the command line: %w", err)
	}
	return nil
}

// localLabel tells the token of a data folder from those of others: by the machine
// and a number that the folder keeps. The machine alone would not do, of which many
// are called localhost, nor the number alone, which a copied folder has as well.
func localLabel(dir string) (string, error) {
	host, err := os.Hostname()
	if err != nil {
		return "", err
	}
	file := filepath.Join(dir, "folder")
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
		return "", fmt.Errorf("%s: %w; remove it, and the next start makes another", file, err)
	}
	if runes := []rune(display.Printable(host)); len(runes) > 24 {
		host = string(runes[:24])
	}
	return fmt.Sprintf("command line of %s, %s", display.Printable(host), number), nil
}

func readDataDirID(file string) (string, error) {
	b, err := os.ReadFile(file)
	if err != nil {
		return "", err
	}
	text := strings.Trim(string(b), "\" \r\n") // it is JSON, as what stands beside it
	if raw, err := hex.DecodeString(text); err != nil || len(raw) != 8 {
		return "", errors.New("holds no number of 16 hex digits")
	}
	return text, nil
}

// keepLocalToken renews the local token while the server runs. If api.json is deleted or holds another token, the
// token is left to expire.
func (s *Server) keepLocalToken(ctx context.Context) {
	periodic.RunDelayed(ctx, localTokenRenewInterval, func() {
		if err := s.renewLocalToken(ctx); err != nil && ctx.Err() == nil {
			s.log.Warn("renewing the local command-line token failed", "error", err)
		}
	})
}

func (s *Server) renewLocalToken(ctx context.Context) error {
	if s.Access.Token == "" {
		return nil
	}
	at, err := client.ReadLocalAccess(s.config.DataDir)
	if err != nil {
		return err
	}
	if at.Token != s.Access.Token {
		return fmt.Errorf("%s has another token", client.LocalAccessFile(s.config.DataDir))
	}
	return s.Admin.accounts.ProlongToken(ctx, s.tokenID, s.Admin.clock.Now().Add(localTokenLifetime))
}

// reachable turns an address that means every interface into one that a client
// on this machine can use. The wildcard of IPv6 takes IPv4 as well.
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

// WritePrivateJSON replaces a file that only its owner may read, all at once.
func WritePrivateJSON(path string, v any) error {
	text, err := display.IndentedJSON(v)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return err
	}
	f, err := os.CreateTemp(filepath.Dir(path), ".api-*") // mode 0600
	if err != nil {
		return err
	}
	if _, err = f.Write(text); err == nil {
		err = f.Sync() // else the name may outlive a power cut, and what stands in it not
	}
	if err = errors.Join(err, f.Close()); err == nil {
		err = os.Rename(f.Name(), path)
	}
	if err != nil {
		return errors.Join(err, os.Remove(f.Name()))
	}
	return nil
}
