package source

import (
	"cmp"
	"net"
	"path"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/edigw/edigw/internal/outbound/targets"
	"github.com/edigw/edigw/internal/platform/display"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/internal/transport/source/sftp"
)

// SFTPSpec configures a source that polls a directory on an SFTP server. Relative paths start at the account's login
// directory.
type SFTPSpec struct {
	Host     string   `json:"host" yaml:"host"` // host or host:port
	HostKeys []string `json:"host_keys" yaml:"host_keys"`

	User             string `json:"user" yaml:"user"`
	PrivateKeySecret string `json:"private_key_secret,omitempty" yaml:"private_key_secret,omitempty"`
	PassphraseSecret string `json:"passphrase_secret,omitempty" yaml:"passphrase_secret,omitempty"`
	PasswordSecret   string `json:"password_secret,omitempty" yaml:"password_secret,omitempty"`

	Directory      string `json:"directory" yaml:"directory"`
	After          string `json:"after" yaml:"after"`                         // archive or delete
	MoveTo         string `json:"move_to,omitempty" yaml:"move_to,omitempty"` // holds archive/ and error/; the default is Directory
	ReplyDirectory string `json:"reply_directory,omitempty" yaml:"reply_directory,omitempty"`
	ReplyUpload    string `json:"reply_upload,omitempty" yaml:"reply_upload,omitempty"` // rename (the default) or direct

	Poll   string `json:"poll" yaml:"poll"`                       // interval between polls
	Settle string `json:"settle" yaml:"settle"`                   // how long a file must stay unchanged
	Ready  bool   `json:"ready,omitempty" yaml:"ready,omitempty"` // take a file only when NAME.ready exists
}

// The values of SFTPSpec.After.
const (
	afterArchive = "archive"
	afterDelete  = "delete"
)

// The values of SFTPSpec.ReplyUpload.
const (
	uploadRename = "rename"
	uploadDirect = "direct"
)

var hostName = regexp.MustCompile(`^[A-Za-z0-9._-]{1,253}$`)

func (f *SFTPSpec) complete(s *Spec, fault faultFunc) error {
	for _, setting := range []Header{{"partner_header", s.PartnerHeader}, {"id_header", s.IDHeader}} {
		if setting.Value != "" {
			return fault(setting.Name, "has no effect with sftp, because files have no headers: remove it")
		}
	}
	if err := f.completeServer(fault); err != nil {
		return err
	}
	if err := f.checkLogin(fault); err != nil {
		return err
	}
	if err := f.completeDirectories(fault); err != nil {
		return err
	}
	f.Poll, f.Settle = cmp.Or(f.Poll, "1m"), cmp.Or(f.Settle, "30s")
	for _, setting := range []Header{{"poll", f.Poll}, {"settle", f.Settle}} {
		// SFTP reports modification times in whole seconds.
		if d, err := time.ParseDuration(setting.Value); err != nil || d < time.Second || d > 24*time.Hour {
			return fault("sftp."+setting.Name, "must be a duration from 1s to 24h, such as 30s or 5m, not %q", setting.Value)
		}
	}
	return nil
}

func (f *SFTPSpec) completeServer(fault faultFunc) error {
	host, port, err := net.SplitHostPort(f.Host)
	if err != nil {
		host, port = strings.Trim(f.Host, "[]"), "22"
	}
	if n, err := strconv.ParseUint(port, 10, 16); err != nil || n == 0 || !hostName.MatchString(host) && net.ParseIP(host) == nil {
		return fault("sftp.host", "must be a host with an optional port, such as sftp.example.com or sftp.example.com:2222")
	}
	f.Host = net.JoinHostPort(host, port)
	if len(f.HostKeys) == 0 {
		return fault("sftp.host_keys", "must list the server's host key or its SHA256 fingerprint: ask the server's "+
			"operator for it, or run `ssh-keyscan -p %s %s` and have the operator confirm the result", port, host)
	}
	for i, key := range f.HostKeys {
		if err := sftp.CheckHostKey(key); err != nil { // not quoted: it might be a private key
			return fault("sftp.host_keys", "entry %d: %v", i+1, err)
		}
	}
	return nil
}

func (f *SFTPSpec) checkLogin(fault faultFunc) error {
	switch {
	case f.User == "" || !isPlainText(f.User):
		return fault("sftp.user", "must be the name of the account on the server")
	case f.PrivateKeySecret == "" && f.PasswordSecret == "":
		return fault("sftp.private_key_secret", "set private_key_secret, password_secret or both")
	case f.PrivateKeySecret == "" && f.PassphraseSecret != "":
		return fault("sftp.passphrase_secret", "has no effect without private_key_secret; for a password, use password_secret")
	}
	for _, setting := range []Header{
		{"private_key_secret", f.PrivateKeySecret}, {"passphrase_secret", f.PassphraseSecret}, {"password_secret", f.PasswordSecret},
	} {
		if setting.Value != "" && !outbox.IsSecretName(setting.Value) { // not quoted: it might be the secret itself
			return fault("sftp."+setting.Name, "must be the name of a file in --secrets-dir, such as acme-sftp, not a path "+
				"or the secret itself")
		}
	}
	return nil
}

func (f *SFTPSpec) completeDirectories(fault faultFunc) error {
	if f.Directory == "" {
		return fault("sftp.directory", `must name the directory to poll, such as "outbox", or "." for the login directory`)
	}
	for _, setting := range []struct {
		key  string
		path *string
	}{{"directory", &f.Directory}, {"move_to", &f.MoveTo}, {"reply_directory", &f.ReplyDirectory}} {
		if !isPlainText(*setting.path) {
			return fault("sftp."+setting.key, "must be a path of up to 1024 bytes without control characters")
		}
		if *setting.path != "" {
			*setting.path = path.Clean(*setting.path)
		}
	}
	switch f.After = cmp.Or(f.After, afterArchive); {
	case f.After != afterArchive && f.After != afterDelete:
		return fault("sftp.after", `must be "archive" or "delete", not %q`, f.After)
	case f.After == afterDelete && f.MoveTo != "":
		return fault("sftp.move_to", "has no effect with `after: delete`")
	case f.MoveTo != "" && path.Join(f.MoveTo, "error") == f.Directory:
		return fault("sftp.move_to", "would move rejected files back into sftp.directory")
	case f.ReplyUpload != "" && f.ReplyUpload != uploadRename && f.ReplyUpload != uploadDirect:
		return fault("sftp.reply_upload", `must be "rename" or "direct", not %q`, f.ReplyUpload)
	case f.ReplyDirectory == f.Directory:
		return fault("sftp.reply_directory", "must differ from sftp.directory, or the source would receive its own replies")
	}
	return nil
}

func isPlainText(s string) bool { return len(s) <= 1024 && display.Printable(s) == s }

func (f *SFTPSpec) secrets() []outbox.SecretUse {
	return outbox.SecretUses(append([]string{"sftp", f.Host}, f.HostKeys...), "sftp.password_secret", f.PasswordSecret,
		"sftp.private_key_secret", f.PrivateKeySecret, "sftp.passphrase_secret", f.PassphraseSecret)
}

func (f *SFTPSpec) checkEgress(guard *targets.Guard) error {
	if err := guard.RefuseServer(f.Host); err != nil {
		return &outbox.SpecFault{Key: "sftp.host", Text: err.Error()}
	}
	return nil
}

func (f *SFTPSpec) traits() Traits {
	directory := f.Directory
	if !path.IsAbs(directory) {
		directory = path.Join("/~", directory)
	}
	return Traits{Address: f.User + "@" + f.Host + directory, Replies: f.ReplyDirectory != "", Exclusive: true}
}
