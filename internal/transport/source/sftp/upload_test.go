package sftp

import (
	"errors"
	"io"
	"os"
	"path"
	"strings"
	"sync"
	"testing"

	pkgsftp "github.com/pkg/sftp"
)

// mailbox is a write-once directory, which takes each file when it is closed and never shows it.
type mailbox struct {
	commandErr, statErr, closeErr error

	mu    sync.Mutex
	taken []string // names
}

func (m *mailbox) Filecmd(*pkgsftp.Request) error                      { return m.commandErr }
func (m *mailbox) Filelist(*pkgsftp.Request) (pkgsftp.ListerAt, error) { return nil, m.statErr }
func (m *mailbox) Filewrite(r *pkgsftp.Request) (io.WriterAt, error) {
	return mailboxFile{m, path.Base(r.Filepath)}, nil
}

type mailboxFile struct {
	*mailbox
	name string
}

func (f mailboxFile) WriteAt(p []byte, _ int64) (int, error) { return len(p), nil }

func (f mailboxFile) Close() error {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.taken = append(f.taken, f.name)
	return f.closeErr
}

func upload(t *testing.T, u *Uploader, name string, data []byte) error {
	_, err := u.Upload(t.Context(), name, data)
	return err
}

func TestUploadToAWriteOnceMailboxIsNeverReportedAsUnsent(t *testing.T) {
	t.Parallel()
	denied, gone, failure := pkgsftp.ErrSSHFxPermissionDenied, os.ErrNotExist, pkgsftp.ErrSSHFxFailure
	for name, c := range map[string]struct {
		mailbox *mailbox
		direct  bool
		want    error
	}{
		"the file vanishes":              {&mailbox{commandErr: gone, statErr: gone}, false, nil},
		"renaming is denied, it is gone": {&mailbox{commandErr: denied, statErr: gone}, false, nil},
		"everything else is denied":      {&mailbox{commandErr: denied, statErr: denied}, false, ErrStranded},
		"closing fails":                  {&mailbox{commandErr: gone, statErr: gone, closeErr: failure}, false, ErrUncertain},
		"direct":                         {&mailbox{commandErr: denied, statErr: failure}, true, nil},
		"direct, closing fails":          {&mailbox{commandErr: denied, statErr: denied, closeErr: failure}, true, ErrUncertain},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			u := NewUploader(newServer(t, func(s *server) { s.mailbox = c.mailbox }).account(t), ".")
			defer u.Close()
			u.Direct = c.direct
			if err := upload(t, u, "a.edi", []byte("a")); !errors.Is(err, c.want) {
				t.Errorf("got %v, want %v", err, c.want)
			}
			c.mailbox.mu.Lock()
			defer c.mailbox.mu.Unlock()
			if taken := c.mailbox.taken; len(taken) != 1 || strings.HasSuffix(taken[0], ".part") == c.direct {
				t.Errorf("the mailbox took %q", taken)
			}
		})
	}
}
