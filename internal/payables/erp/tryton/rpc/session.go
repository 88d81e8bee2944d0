package rpc

import (
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"github.com/edigw/edigw/internal/payables/erp/adapter"
	"github.com/edigw/edigw/internal/store/outbox"
)

// ErrLogin means that Tryton did not accept the user name and password.
var ErrLogin = errors.New("the user name or password is wrong")

// By default, Tryton locks a user after six failed logins in five minutes. An attempt during the lock counts as failed,
// even with the right password.
const (
	lockTime = 5*time.Minute + 10*time.Second
	// refusalMemory is how long a refused password is not tried again. It covers the jobs that are already running; the
	// destination's pause stops the others.
	refusalMemory = 5 * time.Second
)

// Session holds a login, so that several clients can share it. Concurrent calls share one attempt to log in, and its
// result. The zero value is ready for use.
type Session struct {
	mu            sync.Mutex
	authorization string
	user          atomic.Int64

	failure  error // of the last login
	password string
	retryAt  time.Time
}

// User returns the ID of the user who has logged in, or 0.
func (s *Session) User() int64 { return s.user.Load() }

// authorize returns the session's Authorization header. It logs in if there is none other than the expired one.
func (c Client) authorize(ctx context.Context, expired string) (string, error) {
	s, called := c.Session, time.Now()
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.authorization != "" && s.authorization != expired {
		return s.authorization, nil
	}
	if s.failure != nil && s.password == c.Password && called.Before(s.retryAt) {
		return "", s.failure
	}
	s.authorization, s.failure = c.Logins.login(ctx, c)
	s.password = c.Password
	s.retryAt = time.Now()
	if errors.Is(s.failure, adapter.ErrLoginRefused) {
		s.retryAt = s.retryAt.Add(refusalMemory)
	}
	return s.authorization, s.failure
}

func (c Client) login(ctx context.Context) (string, error) {
	var (
		user int64
		key  string
	)
	switch err := c.post(ctx, "", &[]any{&user, &key}, "common.db.login", []any{c.User, Values{"password": c.Password}}); {
	case HasStatus(err, http.StatusUnauthorized):
		return "", adapter.LoginRefused(ErrLogin)
	case HasStatus(err, http.StatusTooManyRequests):
		if _, stated := errors.AsType[*outbox.RetryError](err); stated { // by a proxy
			return "", err
		}
		return "", adapter.LoginRefused(&outbox.RetryError{After: lockTime, Err: err})
	case err != nil:
		return "", adapter.Unavailable(err)
	}
	c.Session.user.Store(user)
	return "Session " + base64.StdEncoding.EncodeToString(fmt.Appendf(nil, "%s:%d:%s", c.User, user, key)), nil
}
