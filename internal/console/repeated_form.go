package console

import (
	"bytes"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"fmt"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"sync"
	"time"
)

// A double click, or a reload of the result, submits a form twice. Each rendered page therefore marks its forms with a random
// ID, and a submission that equals the session's previous one gets that one's response instead of being carried out.

const (
	pageIDField = "page_id"

	// A response can contain a one-time secret, so it stays in memory, and not for long.
	keepResponseFor = 10 * time.Minute
	maxKeptResponse = 1 << 20 // bytes
)

// postForm matches only the templates' own tags, because html/template escapes < and > in all data.
var postForm = regexp.MustCompile(`<form\b[^>]* method="post"[^>]*>`)

// markForms adds a new page ID to each form of a page that is submitted with POST.
func markForms(page []byte) []byte {
	return postForm.ReplaceAll(page, fmt.Appendf(nil, `$0<input type="hidden" name="%s" value="%s">`, pageIDField, rand.Text()))
}

// submissions holds the latest submission of each session that this process has served.
type submissions struct {
	sync.Mutex
	latest map[string]*submission
}

// submission passes the response to a form on to the browser, and keeps a copy.
type submission struct {
	http.ResponseWriter
	digest [32]byte
	done   chan struct{}

	status   int
	header   http.Header
	body     bytes.Buffer
	tooLarge bool
}

// WriteHeader implements http.ResponseWriter.
func (s *submission) WriteHeader(status int) {
	s.status = status
	s.ResponseWriter.WriteHeader(status)
}

// Write implements http.ResponseWriter.
func (s *submission) Write(p []byte) (int, error) {
	s.tooLarge = s.tooLarge || s.body.Len()+len(p) > maxKeptResponse
	if !s.tooLarge {
		s.body.Write(p)
	}
	return s.ResponseWriter.Write(p)
}

// Unwrap serves http.ResponseController.
func (s *submission) Unwrap() http.ResponseWriter { return s.ResponseWriter }

// repeatable reports whether the response also answers a repeat. A refused form may succeed later, so it is carried out again.
func (s *submission) repeatable() bool {
	return s.header != nil && s.status < http.StatusBadRequest && !s.tooLarge && s.header.Get("Content-Disposition") == ""
}

// begin registers s, and returns nil. If the session's latest submission is equal, it returns that one instead.
func (all *submissions) begin(session string, s *submission) *submission {
	all.Lock()
	defer all.Unlock()
	if earlier := all.latest[session]; earlier != nil && earlier.digest == s.digest {
		return earlier
	}
	all.latest[session] = s
	return nil
}

func (all *submissions) forget(session string, s *submission) {
	all.Lock()
	defer all.Unlock()
	if all.latest[session] == s {
		delete(all.latest, session)
	}
}

// isMarkedForm reports whether a signed-in user has submitted a form with a page ID.
func (v *visit) isMarkedForm() bool {
	return v.page.Role != "" && v.r.Method == http.MethodPost && v.r.PostForm.Has(pageIDField)
}

// respondOnce calls respond, unless the form repeats the session's previous submission.
func (v *visit) respondOnce(respond func()) {
	session, w := v.cookie(sessionCookie), v.w
	s := &submission{ResponseWriter: w, digest: v.formDigest(), done: make(chan struct{}), status: http.StatusOK}
	for earlier := v.submissions.begin(session, s); earlier != nil; earlier = v.submissions.begin(session, s) {
		select {
		case <-earlier.done:
		case <-v.ctx().Done():
			return
		}
		if earlier.repeatable() {
			maps.Copy(w.Header(), earlier.header.Clone())
			w.WriteHeader(earlier.status)
			_, _ = w.Write(earlier.body.Bytes()) // the browser has gone
			return
		}
	}
	defer func() {
		s.ResponseWriter = nil
		if s.repeatable() {
			all := v.submissions
			time.AfterFunc(keepResponseFor, func() { all.forget(session, s) })
		} else {
			v.submissions.forget(session, s)
		}
		close(s.done)
	}()
	// The browser abandons the first request at the second click, which must not interrupt the action.
	ctx, cancel := context.WithCancel(context.WithoutCancel(v.ctx()))
	defer cancel()
	v.r = v.r.WithContext(ctx)
	v.w = s
	respond()
	s.header = w.Header().Clone()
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
