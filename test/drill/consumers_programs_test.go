//go:build integration && long && linux

package drill_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/edigw/edigw/internal/transport/client"
)

// These programs do only what the manual says. None of them looks at a document's key or number to avoid a repeat.
const (
	feedReader       = "feed"
	webhookReceiver  = "receiver"
	folderTranslator = "translator" // it takes every file
	httpTranslator   = "translator-http"
)

// translatorID is the user and group of the folder's translator, if the drill runs as root.
const translatorID = 61234

var (
	fileID     = regexp.MustCompile(`[0-9a-f-]{36}`)
	bgmSegment = regexp.MustCompile(`BGM\+380\+([^+]+)\+(\d)'`)
)

type programs struct {
	*examples
	exportDir string
	cursor    string

	mu    sync.Mutex
	known map[[2]string]bool // by program and ID
	taken map[[2]string]int  // by program, and number with message function
}

type documentVersion struct {
	Document         string `json:"document_id"`
	Number, Function string
}

type documentEvent struct {
	ID, Type string
	Data     documentVersion
}

// newPrograms prepares the export directory as docs/documents/originals.md says.
func newPrograms(r *run) *programs {
	dir, err := os.MkdirTemp("", "export") // another user cannot enter the test's own directory
	must(r.t, err)
	r.t.Cleanup(func() { must(r.t, os.RemoveAll(dir)) })
	if os.Geteuid() == 0 {
		must(r.t, os.Chown(dir, -1, translatorID))
	}
	must(r.t, os.Chmod(dir, fs.ModeSetgid|0o770))
	return &programs{examples: newExamples(r), exportDir: dir, known: map[[2]string]bool{}, taken: map[[2]string]int{}}
}

func (p *programs) connect() {
	r := p.run
	server := httptest.NewServer(p)
	r.t.Cleanup(server.Close)
	webhook := func(name string) object {
		return object{"url": server.URL + "/" + name, "secrets": []string{"webhook"}}
	}
	for name, spec := range map[string]object{
		webhookReceiver:  {"types": []string{"document.*"}, "webhook": webhook(webhookReceiver)},
		folderTranslator: {"originals": true, "folder": object{"name": folderTranslator}},
		httpTranslator:   {"originals": true, "webhook": webhook(httpTranslator)},
	} {
		r.call(operator, http.MethodPut, "/subscriptions/"+name, spec, nil)
	}
	var issued struct{ Token string }
	r.call(operator, http.MethodPost, "/users", object{"person": "warehouse", "role": "consumer"}, nil)
	r.call(operator, http.MethodPost, "/tokens",
		object{"person": "warehouse", "role": "consumer", "label": "drill", "expires_at": time.Now().AddDate(0, 1, 0)}, &issued)
	p.token = issued.Token
}

func (p *programs) has(program, id string) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.known[[2]string{program, id}]
}

// take stores an ID with its documents, unless the program skips it.
func (p *programs) take(program, id string, documents ...documentVersion) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.known[[2]string{program, id}] && program != folderTranslator {
		return
	}
	p.known[[2]string{program, id}] = true
	for _, d := range documents {
		p.taken[[2]string{program, d.Number + " " + d.Function}]++
	}
}

func (p *programs) takeEvent(program string, e documentEvent) {
	if e.Type == "io.edigw.document.created" {
		p.take(program, e.ID, e.Data)
		p.take(program, e.Data.Document) // for the export
	}
}

func (p *programs) takeFile(program, id string, text []byte) {
	var documents []documentVersion
	for _, m := range bgmSegment.FindAllStringSubmatch(string(text), -1) {
		documents = append(documents, documentVersion{Number: m[1], Function: messageFunctions[m[2]]})
	}
	p.take(program, id, documents...)
}

func (p *programs) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var e documentEvent
	switch body, err := io.ReadAll(r.Body); {
	case err == nil && path.Base(r.URL.Path) == httpTranslator:
		p.takeFile(httpTranslator, strings.Trim(r.Header.Get("Idempotency-Key"), `"`), body)
	case json.Unmarshal(body, &e) == nil:
		p.takeEvent(webhookReceiver, e)
	default:
		w.WriteHeader(http.StatusServiceUnavailable)
	}
}

// poll runs the programs that fetch their documents.
func (p *programs) poll() {
	p.readFeed()
	p.collectFiles()
	p.runScripts()
}

func (p *programs) readFeed() {
	r := p.run
	expired := false
	for more := true; more; {
		var page struct {
			Items []documentEvent
			Next  string
			More  bool
		}
		err := r.try(operator, http.MethodGet, "/events?type=document.*&limit=50"+p.cursor, nil, &page)
		if problem, ok := errors.AsType[*client.Problem](err); ok && problem.Status == http.StatusBadRequest && p.cursor != "" {
			r.counts["feed: "+path.Base(problem.Type)]++
			expired = expired || path.Base(problem.Type) == "cursor-expired"
			p.cursor = ""
			continue
		}
		must(r.t, err)
		for _, e := range page.Items {
			p.takeEvent(feedReader, e)
		}
		p.cursor, more = "&after="+page.Next, page.More
	}
	if !expired {
		return
	}
	export, err := r.clients[operator][0].Do(r.t.Context(), http.MethodGet, "/documents/export", nil, "", nil)
	must(r.t, err)
	defer export.Body.Close()
	for lines := json.NewDecoder(export.Body); lines.More(); {
		var d documentVersion
		must(r.t, lines.Decode(&d))
		p.take(feedReader, d.Document, d)
	}
}

func (p *programs) collectFiles() {
	r := p.run
	cmd := exec.Command("sh", "-ec", `for f in */*; do if [ -f "$f" ]; then echo "$f $(cat "$f")"; rm "$f"; fi; done`)
	cmd.Dir = filepath.Join(p.exportDir, folderTranslator)
	counter := "files collected by the gateway's user"
	if os.Geteuid() == 0 {
		cmd.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: translatorID, Gid: translatorID}}
		counter = "files collected by another user"
	}
	for line := range strings.Lines(p.output(cmd)) {
		p.takeFile(folderTranslator, fileID.FindString(line), []byte(line))
		r.counts[counter]++
	}
}

// problems describes the messages that a program has not taken as often as they were issued.
func (p *programs) problems(issued map[string]int) (problems []string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, program := range []string{feedReader, webhookReceiver, folderTranslator, httpTranslator} {
		for _, message := range slices.Sorted(maps.Keys(issued)) {
			if got := p.taken[[2]string{program, message}]; got != issued[message] {
				problems = append(problems, fmt.Sprintf("the %s has taken %s %d times instead of %d", program, message, got, issued[message]))
			}
		}
	}
	return problems
}
