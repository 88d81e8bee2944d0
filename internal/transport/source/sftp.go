package source

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"time"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/platform/display"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/internal/transport/dropfolder"
	"github.com/edigw/edigw/internal/transport/source/sftp"
)

// sftpConnector polls a directory on an SFTP server.
type sftpConnector struct {
	env      *Env
	interval time.Duration
	poller   *sftp.Poller
	uploader *sftp.Uploader
}

func (f *SFTPSpec) open(env *Env) (Connector, error) {
	interval, err := time.ParseDuration(f.Poll)
	if err != nil {
		return nil, err
	}
	settle, err := time.ParseDuration(f.Settle)
	if err != nil {
		return nil, err
	}
	account := &sftp.Account{
		Address: f.Host, User: f.User, HostKeys: f.HostKeys,
		PrivateKey: f.PrivateKeySecret, Passphrase: f.PassphraseSecret, Password: f.PasswordSecret,
		Secret: env.Secret, Dial: env.Guard.DialContext,
	}
	c := &sftpConnector{env: env, interval: interval, uploader: sftp.NewUploader(account, f.ReplyDirectory)}
	c.uploader.Direct = f.ReplyUpload == uploadDirect
	c.poller = &sftp.Poller{
		Account: account, Directory: f.Directory, MoveTo: cmp.Or(f.MoveTo, f.Directory), Delete: f.After == afterDelete,
		Settle: settle, Ready: f.Ready,
		Receive: c.receive, Backlog: c.reportBacklog, Hook: env.Hook, Now: time.Now, Log: env.Log,
	}
	return c, nil
}

// Run implements Connector. It reports failures itself and retries at the poll interval, because rapid failed logins
// can get the account locked.
func (c *sftpConnector) Run(ctx context.Context) error {
	for {
		began := time.Now()
		err := c.poll(ctx)
		switch {
		case ctx.Err() != nil:
			return ctx.Err()
		case err != nil:
			c.env.Fail(remoteError{err})
		default:
			c.env.Healthy()
		}
		wait := c.interval
		if settled := c.poller.NextSettled(began); err == nil && !settled.IsZero() {
			wait = min(wait, max(time.Until(settled), time.Second))
		}
		if !sleep(ctx, wait) {
			return ctx.Err()
		}
	}
}

func (c *sftpConnector) poll(ctx context.Context) error {
	if err := c.env.checkOnlyPartner(); err != nil { // do not download files that cannot be received
		return err
	}
	return c.poller.Poll(ctx)
}

func (c *sftpConnector) reportBacklog(files int) {
	c.env.SetLag(int64(files))
	if !c.env.Health().Started { // the first poll can take long
		c.env.Healthy()
	}
}

// receive passes a file to the gateway. It has no transport ID, because file names are reused.
func (c *sftpConnector) receive(ctx context.Context, f sftp.File) (sftp.Result, error) {
	name := printable(f.Name, 255)
	record := &Record{Reader: remoteReader{f.Content}, Size: f.Size, Filename: name, Origin: "file=" + name, Queued: f.ModTime,
		removed: f.Removed}
	record.inspect = func(p *edi.Payload) error {
		state, err := dropfolder.Inspect(p, c.env.Gateway.Formats)
		if err != nil {
			return err
		}
		if state == dropfolder.Text && c.env.acceptsUnparsed() { // it would be posted, and has no trailer
			state = dropfolder.Unfinished
		}
		if err := f.Inspected(state); err != nil {
			return remoteError{err}
		}
		return nil
	}
	result, err := c.env.Receive(ctx, record)
	if refused, ok := errors.AsType[*RefusedError](err); ok {
		rescued := refused.Reason == ReasonPartnerPaused // see postpone
		return sftp.Result{Stored: rescued, Rejection: &dropfolder.Rejection{Reason: refused.Error()}}, nil
	}
	if errors.Is(err, errPartnerUnavailable) && c.env.Spec.Direction != Outbound {
		return sftp.Result{}, fmt.Errorf("%w: %w", sftp.ErrPostponed, err)
	}
	if err != nil {
		return sftp.Result{}, err
	}
	if result.Submitted != nil {
		receipt, err := json.Marshal(result.Submitted)
		return sftp.Result{Stored: true, Receipt: receipt}, err
	}
	response := result.Receipt.Rendered
	if response.Status >= http.StatusBadRequest {
		rejection := &dropfolder.Rejection{Status: response.Status, Problem: response.Body, Reason: result.Reason}
		return sftp.Result{Stored: true, Rejection: rejection}, nil
	}
	return sftp.Result{Stored: true, Receipt: response.Body}, nil
}

// Reply implements Connector. The file name contains nothing that the partner chose.
//
// A mailbox may take a file at once, so nothing shows whether an interrupted upload arrived. Such a reply is sent once
// more, which is reported. If that upload is interrupted too, an operator has to decide.
func (c *sftpConnector) Reply(ctx context.Context, r Reply) error {
	extension := ".edi"
	if r.Type == ReceiptType {
		extension = ".json"
	}
	name := cmp.Or(r.FileName, r.Type+"-"+r.ID.String()+extension)
	switch written, err := c.uploader.Upload(ctx, name, r.Body); {
	case err == nil:
		if c.env.Hook != nil {
			c.env.Hook("sftp replied")
		}
		if written && r.Doubtful {
			c.env.report("a reply may have been delivered twice",
				fmt.Errorf("the upload of %s was interrupted and repeated, so the partner may have received it twice", name))
		}
		return nil
	case errors.Is(err, sftp.ErrStranded), errors.Is(err, sftp.ErrUncertain) && r.Doubtful:
		return fmt.Errorf("%w: %w", outbox.ErrFinal, remoteError{err})
	case errors.Is(err, sftp.ErrUncertain):
		return remoteError{err}
	default:
		return unsentError{remoteError{err}}
	}
}

// Close implements Connector.
func (c *sftpConnector) Close() { c.uploader.Close() }

// remoteReader marks the errors of a download, so that they do not count as failures of the gateway.
type remoteReader struct{ io.Reader }

// Read implements io.Reader.
func (r remoteReader) Read(p []byte) (int, error) {
	n, err := r.Reader.Read(p)
	if err != nil && err != io.EOF {
		err = remoteError{err}
	}
	return n, err
}

// remoteError is a failure of the server or the connection. Its message may contain text from the server.
type remoteError struct{ err error }

// Error returns the message in a form that is safe to store and print.
func (e remoteError) Error() string { return printable(e.err.Error(), 1000) }

// Unwrap returns the original error.
func (e remoteError) Unwrap() error { return e.err }

// printable returns at most limit bytes of s, as valid UTF-8 without control characters.
func printable(s string, limit int) string {
	s = display.Printable(s)
	return strings.ToValidUTF8(s[:min(len(s), limit)], "")
}
