package apiserver

import (
	"archive/tar"
	"cmp"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strconv"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/inbound/admission"
	"github.com/edigw/edigw/internal/protocol/httpbody"
)

// maxImportArchive is the size limit of a batch of files. It allows for small files before one of the largest size.
const maxImportArchive = api.MaxImportFile + 16<<20

// importFiles imports the next payloads of an import.
func (c *call) importFiles() error {
	if err := c.requireUncompressed(); err != nil {
		return err
	}
	o, err := c.fileImportOptions()
	if err != nil {
		return err
	}
	defer admission.CollectOften()()
	// The body is read first, so that parsing does not count against its timeouts, and a refusal reaches the client.
	spool := cmp.Or(c.api.Gateway.Spool, &gateway.Spool{Dir: c.api.Gateway.SpoolDir})
	body, err := spool.Take(nil, c.r.Body, c.r.ContentLength, maxImportArchive)
	if err != nil {
		if b, ok := c.r.Body.(*pacedBody); ok {
			b.leave()
		}
		return importProblem(err)
	}
	defer func() { _ = body.Close() }() // an unlinked file: there is nothing to recover
	batch, err := c.api.Gateway.NewFileImport(c.ctx(), o)
	if err != nil {
		return err
	}
	if err := c.addFiles(batch, tar.NewReader(body.Payload.Reader(0, body.Payload.Size())), spool); err != nil {
		return importProblem(err)
	}
	im, notes, err := c.api.ImportFiles(c.ctx(), c.who, batch, c.text["last"] == "true")
	if err != nil {
		return err
	}
	return c.reply(http.StatusOK, api.ImportedFiles{ImportItem: importOf(im), Notes: append([]gateway.ImportNote{}, notes...)})
}

func (c *call) fileImportOptions() (o gateway.FileImportOptions, err error) {
	if o.Import, err = c.pathID("import_id"); err != nil {
		return o, err
	}
	o.First, _ = strconv.ParseInt(cmp.Or(c.text["first_row"], "1"), 10, 64) // parseQuery has validated it
	o.Partners = c.api.Directory.Partners()
	if id := c.text["partner"]; id != "" {
		if o.Carrier = c.api.Directory.Partner(id); o.Carrier == nil {
			return o, notAsAsked(fmt.Sprintf("unknown partner %q; list the partners with `edigw partners list`", id))
		}
	}
	return o, nil
}

// addFiles adds the entries of an archive to a batch.
func (c *call) addFiles(batch *gateway.FileImport, archive *tar.Reader, spool *gateway.Spool) error {
	for files := 0; ; files++ {
		entry, err := archive.Next()
		for entry != nil && (entry.Typeflag == tar.TypeDir || entry.Typeflag == tar.TypeXGlobalHeader) {
			entry, err = archive.Next()
		}
		switch {
		case err == io.EOF:
			return nil
		case entry == nil: // otherwise the error is at most about a path, which is not used
			return notAsAsked("the body is not a tar archive: " + err.Error())
		case files == gateway.MaxImportRows:
			return notAsAsked(fmt.Sprintf("the archive has more than %d files; send them in several requests", gateway.MaxImportRows))
		case entry.Typeflag != tar.TypeReg:
			err = batch.Add(c.ctx(), nil)
		default:
			err = c.addFile(batch, archive, entry.Size, spool)
		}
		if err != nil {
			return err
		}
	}
}

func (c *call) addFile(batch *gateway.FileImport, r io.Reader, size int64, spool *gateway.Spool) error {
	file, err := spool.Take(nil, r, size, api.MaxImportFile)
	if errors.Is(err, io.ErrUnexpectedEOF) {
		return notAsAsked("the tar archive is truncated")
	}
	if err != nil {
		return err
	}
	return errors.Join(batch.Add(c.ctx(), file.Payload), file.Close())
}

// importProblem converts the errors of reading and spooling files. It returns other errors unchanged.
func importProblem(err error) error {
	switch _, noRoom := errors.AsType[*gateway.NoRoom](err); {
	case errors.Is(err, gateway.ErrTooLarge):
		return &http.MaxBytesError{Limit: api.MaxImportFile}
	case errors.Is(err, httpbody.ErrSlow):
		return slowBody()
	case errors.Is(err, httpbody.ErrIncomplete):
		return badBody("the body is truncated")
	case noRoom, errors.Is(err, gateway.ErrSpoolFull), errors.Is(err, gateway.ErrSpoolShare):
		return &api.Problem{Status: http.StatusServiceUnavailable, Type: "busy",
			Detail: "the files were not imported: " + err.Error() + "; try again"}
	}
	return err
}
