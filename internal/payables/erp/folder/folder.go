// Package folder is the ERP adapter that writes each invoice as a UBL file into a folder that the ERP collects.
package folder

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"sync"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/outbound/channel"
	"github.com/edigw/edigw/internal/outbound/targets"
	"github.com/edigw/edigw/internal/payables/erp/adapter"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/partners"
)

// Kind describes the adapter.
func Kind() adapter.Kind {
	return adapter.Kind{
		Name: "folder", Title: "Folder", Help: "Writes each invoice as a UBL file into a folder that the ERP collects.",
		Fields: []adapter.Field{{Name: "folder", Label: "Folder", Type: adapter.Text, Required: true, Place: true,
			Help: "The name of a folder in the gateway's export directory, such as invoices."}, adapter.ConfirmWithinField, adapter.PaymentMeansField,
			{Name: "advice_folder", Label: "Folder for despatch advices", Type: adapter.Text}},
		AdviceSettings: map[string]string{"folder": "advice_folder"},
		Check:          check,
		Open: func(s adapter.Settings, env adapter.Env) (adapter.Adapter, error) {
			if err := check(s, env); err != nil {
				return nil, err
			}
			return &folder{root: env.ExportDir, name: s["folder"]}, nil
		},
	}
}

var folderName = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9._-]{0,99}$`)

func check(s adapter.Settings, env adapter.Env) error {
	switch {
	case !folderName.MatchString(s["folder"]):
		return &adapter.SettingError{Field: "folder", Text: "must be a name of letters, digits, dots, hyphens and underscores, not a path"}
	case env.ExportDir == "":
		return &adapter.SettingError{Field: "folder", Text: "requires an export directory; start the gateway with --export-dir"}
	}
	return nil
}

type folder struct {
	root, name string

	mu     sync.Mutex
	opened *targets.Folder
}

// channel opens the export directory on first use. It does not create it, because its volume may not be mounted.
func (f *folder) channel() (targets.FolderChannel, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.opened == nil {
		if _, err := os.Stat(f.root); err != nil {
			return targets.FolderChannel{}, fmt.Errorf("%w; create the export directory or mount its volume", err)
		}
		root := &targets.Folder{Dir: f.root}
		if err := root.Open(); err != nil {
			return targets.FolderChannel{}, err
		}
		f.opened = root
	}
	return targets.FolderChannel{Folder: f.opened}, nil
}

// recipient selects the subdirectory, which the channel names after a partner.
func (f *folder) recipient() *partners.Partner { return &partners.Partner{ID: f.name} }

// message returns the message whose file is named <ID>.xml.
func message(ref *adapter.Ref) *channel.Message {
	return &channel.Message{ID: ref.ID, Syntax: edi.SyntaxXML, Notes: ref.Notes, Remember: ref.Remember,
		Still: func(ctx context.Context) error { return ctx.Err() }}
}

// Deliver implements adapter.Adapter.
func (f *folder) Deliver(ctx context.Context, invoice *adapter.Invoice) (adapter.Entry, error) {
	c, err := f.channel()
	if err != nil {
		return adapter.Entry{}, fmt.Errorf("%w: %w", adapter.ErrNotDone, adapter.Unavailable(err))
	}
	m := message(&invoice.Ref)
	if m.SetContent(invoice.UBL); invoice.Still != nil {
		m.Still = invoice.Still
	}
	_, err = c.Send(ctx, f.recipient(), m)
	if _, ok := errors.AsType[*fs.PathError](err); ok { // such as a full disk
		err = adapter.Unavailable(err)
	}
	return adapter.Entry{}, err
}

// Lookup implements adapter.Adapter. The ERP may have collected a missing file, so an invoice is absent only if the
// latest attempt is known to have stopped before its rename; see channel.File.
func (f *folder) Lookup(ctx context.Context, ref *adapter.Ref) (adapter.Result, error) {
	c, err := f.channel()
	if err != nil {
		return adapter.Result{}, adapter.Unavailable(err)
	}
	switch outcome, err := c.Ask(ctx, f.recipient(), message(ref)); {
	case err != nil:
		return adapter.Result{}, adapter.Unavailable(err)
	case outcome == outbox.WasDone:
		pickup, err := f.pickup(ref)
		return adapter.Result{Presence: adapter.Found, Pickup: cmp.Or(pickup, adapter.Uncollected)}, err
	case outcome == outbox.NotDone:
		return adapter.Result{Presence: adapter.Absent}, nil
	}
	return adapter.Result{Presence: adapter.CannotTell}, nil
}

// Test implements adapter.Tester.
func (f *folder) Test(context.Context) (string, error) {
	if err := (&targets.Export{Root: f.root, Name: f.name}).Check(); err != nil {
		return "", err
	}
	return "Files can be written to " + filepath.Join(f.root, f.name) + ".", nil
}
