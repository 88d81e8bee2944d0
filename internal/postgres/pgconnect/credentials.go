package pgconnect

import (
	"errors"
	"fmt"
	"log/slog"
	"os"
	"slices"
	"strings"
	"sync"

	"github.com/jackc/pgx/v5/pgconn"
)

// credentials reads the user name and password again for each connection. pgx does that for a client certificate, but
// reads the password file and the service file only when it parses a URL.
type credentials struct {
	url     string
	urlFile string // holds the URL; may be empty
	log     *slog.Logger

	mu      sync.Mutex
	current *pgconn.Config // the last one that was usable
	failed  bool
}

// FollowURLFile makes new connections take their credentials from the URL in a file. It has no effect unless the file
// holds the URL that was parsed, and must be called before the first connection.
func (c *Config) FollowURLFile(name string) {
	if url, err := readURL(name); err == nil && url == c.credentials.url {
		c.credentials.urlFile = name
	}
}

func readURL(name string) (string, error) {
	text, err := os.ReadFile(name)
	return strings.TrimRight(string(text), "\r\n"), err
}

// apply puts the current credentials into config. If they cannot be read, it uses the previous ones.
func (c *credentials) apply(config *pgconn.Config) {
	c.mu.Lock()
	defer c.mu.Unlock()
	fresh, err := c.read()
	if err == nil {
		c.current = fresh
	} else if !c.failed {
		c.log.Warn("failed to reread the database credentials; the previous ones remain in use", "err", err)
	}
	c.failed = err != nil
	config.User, config.Password = c.current.User, c.current.Password
}

func (c *credentials) read() (_ *pgconn.Config, err error) {
	url := c.url
	if c.urlFile != "" {
		if url, err = readURL(c.urlFile); err != nil {
			return nil, err
		}
		if strings.TrimSpace(url) == "" {
			return nil, fmt.Errorf("%s is empty; write the database URL to it", c.urlFile)
		}
	}
	fresh, err := pgconn.ParseConfig(url)
	if err != nil { // not wrapped, because it can quote a password
		return nil, errors.New("the URL, or a file that it names, is invalid or unreadable")
	}
	sameServer := func(a, b *pgconn.FallbackConfig) bool { return a.Host == b.Host && a.Port == b.Port }
	if fresh.Database != c.current.Database || !slices.EqualFunc(targets(fresh), targets(c.current), sameServer) {
		return nil, errors.New("the URL now has another host, database or sslmode; restart edigw to use it")
	}
	return fresh, nil
}
