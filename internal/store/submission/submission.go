// Package submission stores each browser's latest form with its response, so that a repeat is not carried out again,
// whichever gateway it reaches.
//
// A response can contain a one-time secret. It is therefore encrypted with a key that only the same browser and form yield.
package submission

import (
	"context"
	"crypto/aes"
	"crypto/cipher"
	"crypto/sha256"
	"errors"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
)

const (
	// Period is how long a form counts as a repeat. The next submission of any browser deletes older ones.
	Period = 10 * time.Minute

	maxWait      = time.Minute
	pollInterval = 25 * time.Millisecond
)

// ErrUnfinished means that the first submission is still running, or that its gateway has stopped.
var ErrUnfinished = errors.New("the first submission of the form has not finished")

// Submission is one form from one browser.
type Submission struct {
	pool          *pgxpool.Pool
	browser, form []byte
	seal          cipher.AEAD
}

// New returns the submission of a form. browser is a secret that identifies the browser, and digest covers the form's
// address and values.
func New(pool *pgxpool.Pool, browser string, digest [32]byte) (*Submission, error) {
	derive := func(purpose string, digest []byte) []byte {
		sum := sha256.Sum256(fmt.Appendf(nil, "%s %q %x", purpose, browser, digest))
		return sum[:]
	}
	block, err := aes.NewCipher(derive("key", digest[:]))
	if err != nil {
		return nil, err
	}
	seal, err := cipher.NewGCMWithRandomNonce(block)
	return &Submission{pool, derive("browser", nil), derive("form", digest[:]), seal}, err
}

// Begin returns the response to the browser's previous submission if that is equal, and waits for it if necessary.
// Otherwise it returns nil, and the caller must carry out the form and call End.
func (s *Submission) Begin(ctx context.Context) (response []byte, err error) {
	for response == nil && err == nil {
		tag, failure := s.pool.Exec(ctx, `
			with expired as (delete from form_submission where browser = any (array(
				select browser from form_submission where submitted_at < now() - $3::interval and browser <> $1 for update skip locked)))
			insert into form_submission as s (browser, form) values ($1, $2)
			on conflict (browser) do update set form = excluded.form, submitted_at = excluded.submitted_at, response = null
			where s.form <> excluded.form or s.submitted_at < now() - $3::interval`, s.browser, s.form, Period)
		if failure != nil {
			return nil, fmt.Errorf("register a form: %w", failure)
		}
		if tag.RowsAffected() == 1 {
			return nil, nil
		}
		response, err = s.Await(ctx)
	}
	return response, err
}

// Await is like Begin, but registers nothing.
func (s *Submission) Await(ctx context.Context) ([]byte, error) {
	for {
		var sealed []byte
		var overdue bool
		err := s.pool.QueryRow(ctx, `
			select response, submitted_at < now() - $4::interval from form_submission
			where browser = $1 and form = $2 and submitted_at >= now() - $3::interval`, s.browser, s.form, Period, maxWait).Scan(&sealed, &overdue)
		switch {
		case errors.Is(err, pgx.ErrNoRows):
			return nil, nil
		case err != nil:
			return nil, fmt.Errorf("%w: %w", ErrUnfinished, err)
		case sealed != nil:
			return s.seal.Open(nil, nil, sealed, nil)
		case overdue:
			return nil, ErrUnfinished
		}
		time.Sleep(pollInterval)
	}
}

// End stores the response for repeats. If response is nil, a repeat is carried out again.
func (s *Submission) End(ctx context.Context, response []byte) (err error) {
	if response == nil {
		_, err = s.pool.Exec(ctx, `delete from form_submission where browser = $1 and form = $2`, s.browser, s.form)
	} else {
		_, err = s.pool.Exec(ctx, `update form_submission set response = $3 where browser = $1 and form = $2`,
			s.browser, s.form, s.seal.Seal(nil, nil, response, nil))
	}
	if err != nil {
		return fmt.Errorf("store the response to a form: %w", err)
	}
	return nil
}
