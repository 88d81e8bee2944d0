package rpc

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/edigw/edigw/internal/payables/erp/adapter"
	"github.com/edigw/edigw/internal/store/outbox"
)

// The numbers of failed logins within lockTime after which no further attempt is made. The difference leaves room for a
// corrected password.
const (
	maxForRefusedPassword = 3
	maxForNewPassword     = 5
)

// Logins keeps the failed logins of several sessions, such as those of connection tests, below the number at which Tryton
// locks a user. The zero value is ready for concurrent use.
type Logins struct {
	users sync.Map // of *userLogins, by URL and user
}

type userLogins struct {
	mu       sync.Mutex
	accepted [sha256.Size]byte // the password that is known to be right, which is never held back
	failures []failedLogin     // oldest first
}

type failedLogin struct {
	password [sha256.Size]byte
	at       time.Time
}

// login logs c in, unless a failure could lock its user. A nil Logins has no limit.
func (l *Logins) login(ctx context.Context, c Client) (string, error) {
	if l == nil {
		return c.login(ctx)
	}
	entry, _ := l.users.LoadOrStore([2]string{c.URL, c.User}, &userLogins{})
	u := entry.(*userLogins)
	u.mu.Lock()
	defer u.mu.Unlock()
	password := sha256.Sum256([]byte(c.Password))
	if wait := u.delay(password); wait > 0 {
		return "", adapter.LoginRefused(&outbox.RetryError{After: wait, Err: fmt.Errorf(
			"the password was not tried, because Tryton has refused %d logins and could lock the user; try again in %s",
			len(u.failures), wait.Round(time.Second))})
	}
	authorization, err := c.login(ctx)
	if err == nil { // Tryton forgets the failures too
		u.accepted = password
		u.failures = nil
	} else if errors.Is(err, adapter.ErrLoginRefused) {
		u.failures = append(u.failures, failedLogin{password, time.Now()})
		if u.accepted == password {
			clear(u.accepted[:])
		}
	}
	return authorization, err
}

// delay returns how long a login with a password has to wait.
func (u *userLogins) delay(password [sha256.Size]byte) time.Duration {
	u.failures = slices.DeleteFunc(u.failures, func(f failedLogin) bool { return time.Since(f.at) >= lockTime })
	limit := maxForNewPassword
	if slices.ContainsFunc(u.failures, func(f failedLogin) bool { return f.password == password }) {
		limit = maxForRefusedPassword
	}
	if password == u.accepted || len(u.failures) < limit {
		return 0
	}
	return lockTime - time.Since(u.failures[len(u.failures)-limit].at)
}
