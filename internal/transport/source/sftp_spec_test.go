package source

import (
	"errors"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/edigw/edigw/internal/outbound/targets"
)

func validSFTPSpec() *Spec {
	return &Spec{Name: "files", Partner: "acme", Blocks: Blocks{SFTP: &SFTPSpec{
		Host: "sftp.example", HostKeys: []string{"SHA256:" + strings.Repeat("A", 43)},
		User: "edi", PasswordSecret: "acme-sftp", Directory: "./out/",
	}}}
}

func TestSFTPSpecDefaults(t *testing.T) {
	t.Parallel()
	for host, address := range map[string]string{
		"sftp.example": "sftp.example:22", "sftp.example:2222": "sftp.example:2222",
		"2001:db8::1": "[2001:db8::1]:22", "[2001:db8::1]": "[2001:db8::1]:22",
	} {
		spec, want := validSFTPSpec(), validSFTPSpec().SFTP
		spec.SFTP.Host = host
		want.Host, want.Directory, want.After, want.Poll, want.Settle = address, "out", "archive", "1m", "30s"
		if err := errors.Join(spec.Complete(), spec.Complete()); err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(want, spec.SFTP); diff != "" || !spec.Traits().Exclusive {
			t.Errorf("%s: %+v\n%s", host, spec.Traits(), diff)
		}
	}
}

func TestPrivateSFTPHostMustBeAllowed(t *testing.T) {
	t.Parallel()
	spec := validSFTPSpec()
	spec.SFTP.Host = "127.0.0.1:2222"
	for _, allowed := range [][]string{nil, {"127.0.0.1"}} {
		guard, err := targets.NewGuard(allowed)
		if err != nil {
			t.Fatal(err)
		}
		if err := spec.CheckEgress(guard); (err == nil) != (allowed != nil) {
			t.Errorf("with %v allowed: %v", allowed, err)
		}
	}
}

func TestInvalidSFTPSpecNamesTheSettingButNoSecret(t *testing.T) {
	t.Parallel()
	const secret = "Hunter 2"
	for _, c := range []struct {
		key    string
		change func(*Spec)
	}{
		{"id_header", func(s *Spec) { s.IDHeader = "id" }},
		{"sftp.host", func(s *Spec) { s.SFTP.Host = "sftp://edi:" + secret + "@sftp.example" }},
		{"sftp.host", func(s *Spec) { s.SFTP.Host = "sftp.example:0" }},
		{"sftp.host_keys", func(s *Spec) { s.SFTP.HostKeys = nil }},
		{"sftp.host_keys", func(s *Spec) { s.SFTP.HostKeys = []string{secret} }},
		{"sftp.user", func(s *Spec) { s.SFTP.User = "" }},
		{"sftp.private_key_secret", func(s *Spec) { s.SFTP.PasswordSecret = "" }},
		{"sftp.password_secret", func(s *Spec) { s.SFTP.PasswordSecret = secret }},
		{"sftp.passphrase_secret", func(s *Spec) { s.SFTP.PassphraseSecret = "phrase" }},
		{"sftp.directory", func(s *Spec) { s.SFTP.Directory = "" }},
		{"sftp.directory", func(s *Spec) { s.SFTP.Directory = "a\nb" }},
		{"sftp.after", func(s *Spec) { s.SFTP.After = "keep" }},
		{"sftp.move_to", func(s *Spec) { s.SFTP.After, s.SFTP.MoveTo = "delete", "done" }},
		{"sftp.move_to", func(s *Spec) { s.SFTP.Directory, s.SFTP.MoveTo = "error", "." }},
		{"sftp.reply_directory", func(s *Spec) { s.SFTP.ReplyDirectory = "out/" }},
		{"sftp.poll", func(s *Spec) { s.SFTP.Poll = "60" }},
		{"sftp.settle", func(s *Spec) { s.SFTP.Settle = "10ms" }},
	} {
		spec := validSFTPSpec()
		c.change(spec)
		err := spec.Complete()
		if invalid, ok := errors.AsType[*SpecError](err); !ok || invalid.Key != c.key || strings.Contains(err.Error(), secret) {
			t.Errorf("got %v, want an error about %s", err, c.key)
		}
	}
}
