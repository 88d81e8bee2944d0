package sftp

import (
	"context"
	"os"
	"path/filepath"
	"testing"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/outbound/channel"
	"github.com/edigw/edigw/internal/protocol/header"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/partners"
)

func TestDocumentIsUploadedUnderTheNameFromItsRoute(t *testing.T) {
	t.Parallel()
	s := newServer(t)
	a := s.account(t)
	p := &partners.Partner{ID: "dairy", Send: partners.Sending{SFTP: &partners.SFTPSend{Host: a.Address, User: a.User, HostKeys: a.HostKeys,
		PrivateKeySecret: a.PrivateKey, Directory: "."}}}
	m := &channel.Message{ID: uuid.New(), Syntax: "x12", Type: "850", Reference: "../7",
		Still: func(context.Context) error { return nil }, Remember: func(context.Context, []string) error { return nil }}
	m.Header = new(header.Templates{FileName: "{partner}_{reference}_{id}.x12"}.Expand(m.Values(p.ID)))
	m.SetContent([]byte("ISA"))
	c := &Channel{Secret: a.Secret, Dial: a.Dial}
	defer c.uploader(p.ID, p.Send.SFTP).Close()

	_, err := c.Send(t.Context(), p, m)
	check(t, err)
	if text, err := os.ReadFile(filepath.Join(s.home, "dairy____7_"+m.ID.String()+".x12")); string(text) != "ISA" {
		t.Errorf("got %q, %v", text, err)
	}
	if outcome, err := c.Ask(t.Context(), p, m); outcome != outbox.WasDone || err != nil {
		t.Errorf("looking for the file gives %v, %v", outcome, err)
	}
}
