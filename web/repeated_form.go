package web

import (
	"bytes"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/edigw/edigw/internal/api/apiserver"
	"github.com/edigw/edigw/internal/store/submission"
)

// A double click, or a reload of the result, submits a form twice. Each rendered page therefore marks its forms with a random
// ID, and a submission that equals the browser's previous one gets that one's response instead of being carried out.

const (
	pageIDField     = "page_id"
	maxKeptResponse = 1 << 20 // bytes
)

// postForm matches only the templates' own tags, because html/template escapes < and > in all data.
var postForm = regexp.MustCompile(`<form\b[^>]* method="post"[^>]*>`)

// markForms adds a new page ID, which ends with the time, to each form of a page that is submitted with POST.
func markForms(page []byte) []byte {
	return postForm.ReplaceAll(page, fmt.Appendf(nil, `$0<input type="hidden" name="%s" value="%s_%d">`,
		pageIDField, rand.Text(), time.Now().UnixMicro()))
}

// pageOpened returns when the page of the submitted form was rendered.
func (v *visit) pageOpened() (t time.Time, known bool) {
	_, text, _ := strings.Cut(v.r.PostForm.Get(pageIDField), "_")
	micros, err := strconv.ParseUint(text, 10, 56)
	return time.UnixMicro(int64(micros)), err == nil
}

// keptResponse is the response to a form, as a repeat gets it.
type keptResponse struct {
	Status int
	Header http.Header
	Body   []byte
}

// responseCopier passes a response on to the browser, and keeps a copy.
type responseCopier struct {
	http.ResponseWriter
	status   int
	body     bytes.Buffer
	tooLarge bool
}

// WriteHeader implements http.ResponseWriter.
func (c *responseCopier) WriteHeader(status int) {
	c.status = status
	c.ResponseWriter.WriteHeader(status)
}

// Write implements http.ResponseWriter.
func (c *responseCopier) Write(p []byte) (int, error) {
	c.tooLarge = c.tooLarge || c.body.Len()+len(p) > maxKeptResponse
	if !c.tooLarge {
		c.body.Write(p)
	}
	return c.ResponseWriter.Write(p)
}

// Unwrap serves http.ResponseController.
func (c *responseCopier) Unwrap() http.ResponseWriter { return c.ResponseWriter }

// kept returns the encoded response, or nil if it does not answer a repeat. A refused form may succeed later, so it is
// carried out again.
func (c *responseCopier) kept() []byte {
	if c.status >= http.StatusBadRequest || c.tooLarge || c.Header().Get("Content-Disposition") != "" {
		return nil
	}
	encoded, _ := json.Marshal(keptResponse{c.status, c.Header(), c.body.Bytes()}) // these types always encode
	return encoded
}

// isMarkedForm reports whether the request is a form with a page ID.
func (v *visit) isMarkedForm() bool {
	return v.r.Method == http.MethodPost && v.r.PostForm.Has(pageIDField)
}

// floodsLookups counts a lookup for a visitor who is not signed in, and reports whether their address has made too many.
func (v *visit) floodsLookups() bool {
	defer v.w.Header().Del("Retry-After") // the request continues without the lookup
	return v.guesses.marks.OnLimit(v.w, v.r, v.network())
}

func (v *visit) submission() (*submission.Submission, error) {
	browser := v.cookie(sessionCookie)
	if v.page.Role == "" {
		browser = v.r.PostForm.Get(pageIDField)
	}
	return submission.New(v.api.Accounts.Pool, browser, v.formDigest())
}

// respondOnce calls respond, unless the form repeats the browser's previous submission.
func (v *visit) respondOnce(respond func()) error {
	if v.page.Role == "" && v.floodsLookups() {
		respond()
		return nil
	}
	s, err := v.submission()
	if err != nil {
		return err
	}
	// The browser abandons the first request at the second click, which must not interrupt the action.
	ctx, cancel := context.WithCancel(context.WithoutCancel(v.ctx()))
	defer cancel()
	v.r = v.r.WithContext(ctx)
	response, err := s.Begin(ctx)
	switch {
	case errors.Is(err, submission.ErrUnfinished):
		return objection(http.StatusConflict, "form.unfinished")
	case err != nil: // a database whose disk is full must not keep its operators from looking into it
		v.api.Log.WarnContext(ctx, "a repeat of a form will not be recognised", "err", err)
		respond()
		return nil
	case response != nil:
		_, err := v.replay(response, false)
		return err
	}
	defer func() {
		if err := s.End(ctx, response); err != nil {
			v.api.Log.WarnContext(ctx, "a repeat of a form will not get its response", "err", err)
		}
	}()
	copier := &responseCopier{ResponseWriter: v.w, status: http.StatusOK}
	v.w = copier
	respond()
	response = copier.kept()
	return nil
}

// repeatsEndOfAccess answers the repeat of a form that has itself ended the session or lowered the user's role, such as a
// change of password. It reports whether the request was one.
func (v *visit) repeatsEndOfAccess() bool {
	if v.r.Method != http.MethodPost || v.cookie(sessionCookie) == "" || v.floodsLookups() || v.readForm(apiserver.MaxBody) != nil {
		return false
	}
	s, err := v.submission()
	if err != nil {
		return false
	}
	response, _ := s.Await(v.ctx()) // without a response, the request is refused as usual
	replayed, _ := v.replay(response, true)
	return replayed
}

// replay sends a kept response. With onlyRedirect, it sends none that has content.
func (v *visit) replay(encoded []byte, onlyRedirect bool) (bool, error) {
	var r keptResponse
	if err := json.Unmarshal(encoded, &r); err != nil || onlyRedirect && r.Status != http.StatusSeeOther {
		return false, err
	}
	maps.Copy(v.w.Header(), r.Header)
	v.w.WriteHeader(r.Status)
	_, _ = v.w.Write(r.Body) // the browser has gone
	return true, nil
}

// formDigest identifies the address, fields and files of a submission.
func (v *visit) formDigest() [32]byte {
	h := sha256.New()
	fmt.Fprintf(h, "%q %q", v.r.URL.RequestURI(), v.r.PostForm.Encode())
	if form := v.r.MultipartForm; form != nil {
		for _, name := range slices.Sorted(maps.Keys(form.File)) {
			for _, f := range form.File[name] {
				fmt.Fprintf(h, " %q %q %d", name, f.Filename, f.Size)
			}
		}
	}
	return [32]byte(h.Sum(nil))
}
