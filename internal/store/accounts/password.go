package accounts

import (
	"context"
	"crypto/rand"
	"crypto/subtle"
	"encoding/base64"
	"errors"
	"fmt"
	"strings"
	"unicode/utf8"

	"golang.org/x/crypto/argon2"
	"golang.org/x/text/unicode/norm"
)

// Password length limits, in characters. Passwords need not contain any particular kinds of character.
const (
	ShortestPassword = 12
	longestPassword  = 256
)

// cost is what argon2id (RFC 9106) spends on a password. It is stored with each, so that it
// can be raised.
type cost struct {
	kib, passes uint32
	lanes       uint8
}

var presentCost = cost{kib: 19 << 10, passes: 2, lanes: 1}

const phc = "$argon2id$v=19$m=%d,t=%d,p=%d$%s"

// deriving lets one password be worked on at a time: strangers can ask for it, and the
// memory and the processors are those that receive.
var deriving = make(chan struct{}, 1)

func (c cost) derive(ctx context.Context, password string, salt []byte) (string, error) {
	select {
	case deriving <- struct{}{}:
		defer func() { <-deriving }()
	case <-ctx.Done():
		return "", ctx.Err()
	}
	// Keyboards differ in how they spell é.
	key := argon2.IDKey([]byte(norm.NFC.String(password)), salt, c.passes, c.kib, c.lanes, 32)
	return fmt.Sprintf(phc, c.kib, c.passes, c.lanes, base64.RawStdEncoding.EncodeToString(salt)+"$"+base64.RawStdEncoding.EncodeToString(key)), nil
}

// hashPassword gives what is stored of a new password. The error wraps ErrUnfit where it is
// too short, too long or the person's name.
func hashPassword(ctx context.Context, person, password string) (string, error) {
	if n := utf8.RuneCountInString(password); n < ShortestPassword || n > longestPassword {
		return "", unfitField("password", "a password must have %d to %d characters; try a phrase of several words", ShortestPassword, longestPassword)
	}
	first, _ := utf8.DecodeRuneInString(password)
	if strings.EqualFold(password, person) || strings.Trim(password, string(first)) == "" {
		return "", unfitField("password", "this password is too easy to guess; try a phrase of several words")
	}
	return presentCost.derive(ctx, password, []byte(rand.Text()))
}

// isPassword reports whether stored was made of password. Where nothing is stored it takes
// as long, so that the time does not tell who is there.
func isPassword(ctx context.Context, stored, password string) (bool, error) {
	c, salt := presentCost, make([]byte, 16)
	if stored != "" {
		var rest string
		_, err := fmt.Sscanf(stored, phc, &c.kib, &c.passes, &c.lanes, &rest)
		if err == nil {
			rest, _, _ = strings.Cut(rest, "$")
			salt, err = base64.RawStdEncoding.DecodeString(rest)
		}
		if err != nil || c.passes == 0 || c.lanes == 0 {
			return false, errors.New("the stored password hash is not a valid argon2id hash; reset the password with `edigw access users link`")
		}
	}
	again, err := c.derive(ctx, password, salt)
	return err == nil && subtle.ConstantTimeCompare([]byte(again), []byte(stored)) == 1, err
}
