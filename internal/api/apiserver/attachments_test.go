package apiserver

import (
	"bytes"
	"net/http"
	"strings"
	"testing"

	"github.com/edigw/edigw/bench/invoic"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/format/formats"
	"github.com/edigw/edigw/internal/store/accounts"
)

// receiveWithAttachment posts a UBL invoice that embeds the file, and returns the path of its document.
func (r *rig) receiveWithAttachment(file []byte) string {
	r.T.Helper()
	r.Gateway.Formats = append(r.Gateway.Formats, formats.XML())
	r.Receive("acme", "ubl", string(invoic.UBL(4711, 2, file)))
	var id string
	if err := r.Pool.QueryRow(r.T.Context(), `select document_id::text from document where number = 'RE000000004711'`).Scan(&id); err != nil {
		r.T.Fatal(err)
	}
	return "/documents/" + id
}

func TestAttachmentIsDownloadedUntilItsPayloadIsPurged(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	file := bytes.Repeat([]byte("%PDF-\x00\xFF"), 9000)
	path, consumer := r.receiveWithAttachment(file)+"/attachments/", r.Tokens[accounts.Consumer]
	a := r.Ask(consumer, http.MethodGet, path+"1", "")
	if a.Status != http.StatusOK || a.Body != string(file) || a.Header.Get("Content-Disposition") != "attachment; filename=scan.pdf" {
		t.Errorf("status %d, %d bytes, header %v", a.Status, len(a.Body), a.Header)
	}
	for _, number := range []string{"0", "2", "x"} {
		if a := r.Ask(consumer, http.MethodGet, path+number, ""); a.Status != http.StatusNotFound {
			t.Errorf("attachment %s: status %d", number, a.Status)
		}
	}
	if _, err := r.Pool.Exec(t.Context(), `delete from payload`); err != nil {
		t.Fatal(err)
	}
	if a := r.Ask(consumer, http.MethodGet, path+"1", ""); a.Status != http.StatusGone {
		t.Errorf("after the purge: status %d", a.Status)
	}
}

func TestAttachmentNamesAreSafe(t *testing.T) {
	t.Parallel()
	for sent, want := range map[string]string{
		"Prüfung 1.PDF": "Prüfung 1.PDF", `..\..\run.exe`: "run.exe.bin", "/etc/.profile": "profile.bin",
		"a\"\r\nb.csv": "a___b.csv", "": "attachment-3.bin", strings.Repeat("x", 500) + ".png": strings.Repeat("x", 96) + ".png",
	} {
		if got := attachmentName(model.Supporting{File: sent, Attachment: 3}); got != want {
			t.Errorf("%q: got %q, want %q", sent, got, want)
		}
	}
}
