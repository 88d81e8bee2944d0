//go:build faults

package faults

import (
	"fmt"
	"io"
	"net/http"
	"os"
	"strconv"
	"strings"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/format/mapping"
)

// fault is the action for one point. It skips the first pass arrivals and then runs left times.
type fault struct {
	pass, left atomic.Int64
	act        func()
}

type faults map[string]*fault

// Inject installs the faults that the environment requests in g and returns the wrapped ingress handler.
func Inject(env lookupEnv, g *gateway.Gateway, ingress http.Handler) http.Handler {
	set := faultsOf(env)
	if len(set) > 0 {
		g.Hook = set.reached
	}
	if number, ok := env("EDIGW_FAULT_HANDLER"); ok {
		g.Handlers = failing(g.Handlers, number)
	}
	if text, ok := env("EDIGW_FAULT_PATIENCE"); ok {
		d, err := time.ParseDuration(text)
		if err != nil {
			fmt.Fprintf(os.Stderr, "edigw: EDIGW_FAULT_PATIENCE: %v\n", err)
			os.Exit(2)
		}
		g.Patience = d
	}
	if text, ok := env("EDIGW_FAULT_CLOCK"); ok {
		d, err := time.ParseDuration(text)
		if err != nil {
			fmt.Fprintf(os.Stderr, "edigw: EDIGW_FAULT_CLOCK: %v\n", err)
			os.Exit(2)
		}
		right := g.Now
		g.Now = func() time.Time { return right().Add(d) }
	}
	return set.handler(ingress)
}

// Hook returns a function that triggers the fault configured for a point, if there is one.
func Hook(env lookupEnv) func(point string) { return faultsOf(env).reached }

// faultsOf reads EDIGW_FAULT.
func faultsOf(env lookupEnv) faults {
	set := faults{}
	text, ok := env("EDIGW_FAULT")
	if !ok {
		return set
	}
	for one := range strings.SplitSeq(text, ",") {
		point, action, _ := strings.Cut(one, "=")
		f, err := faultOf(point, action)
		if err != nil {
			fmt.Fprintf(os.Stderr, "edigw: EDIGW_FAULT: %v\n", err)
			os.Exit(2)
		}
		set[point] = f
	}
	return set
}

func faultOf(point, text string) (*fault, error) {
	text, nth, later := strings.Cut(text, "@")
	text, times, counted := strings.Cut(text, "*")
	act, err := actionOf(text)
	if err != nil {
		return nil, err
	}
	f := &fault{act: func() {
		fmt.Fprintf(os.Stderr, "edigw: fault at %s\n", point)
		act()
	}}
	f.left.Store(1)
	if counted {
		n, err := strconv.Atoi(times)
		if err != nil {
			return nil, err
		}
		f.left.Store(int64(n))
	}
	if later {
		n, err := strconv.Atoi(nth)
		if err != nil {
			return nil, err
		}
		f.pass.Store(int64(n) - 1)
	}
	return f, nil
}

func actionOf(text string) (func(), error) {
	name, value, _ := strings.Cut(text, ":")
	switch name {
	case "kill":
		return func() {
			_ = syscall.Kill(os.Getpid(), syscall.SIGKILL) // does not return
			select {}
		}, nil
	case "exit":
		return func() { os.Exit(1) }, nil
	case "panic":
		return func() { panic("injected fault") }, nil
	case "stop":
		d, err := time.ParseDuration(value)
		return func() { time.Sleep(d) }, err
	}
	return nil, fmt.Errorf("unknown fault %q: expected kill, exit, panic or stop:DURATION", text)
}

func (f faults) reached(point string) {
	if at := f[point]; at != nil && at.pass.Add(-1) < 0 && at.left.Add(-1) >= 0 {
		at.act()
	}
}

// failing makes every handler panic on the document with that number. A trailing * matches a prefix.
func failing(handlers []mapping.Handler, number string) []mapping.Handler {
	begins, many := strings.CutSuffix(number, "*")
	failing := make([]mapping.Handler, len(handlers))
	for i, h := range handlers {
		failing[i] = h
		failing[i].Map = func(ic *edi.Interchange, n int, b *edi.Body, by *mapping.Reading) (*model.Document, []*edi.Error) {
			d, errs := h.Map(ic, n, b, by)
			if d != nil && (d.Number == number || many && strings.HasPrefix(d.Number, begins)) {
				panic("injected fault for document " + d.Number)
			}
			return d, errs
		}
	}
	return failing
}

// handler injects faults into the request and the response.
func (f faults) handler(inner http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if f["request body"] != nil {
			r.Body = &faultyBody{r.Body, f}
		}
		inner.ServeHTTP(&faultyWriter{w, f}, r)
	})
}

type faultyBody struct {
	io.ReadCloser
	faults faults
}

func (b *faultyBody) Read(p []byte) (int, error) {
	n, err := b.ReadCloser.Read(p)
	if n > 0 {
		b.faults.reached("request body")
	}
	return n, err
}

type faultyWriter struct {
	http.ResponseWriter
	faults faults
}

// Unwrap is for http.ResponseController.
func (w *faultyWriter) Unwrap() http.ResponseWriter { return w.ResponseWriter }

func (w *faultyWriter) WriteHeader(status int) {
	w.ResponseWriter.WriteHeader(status)
	if w.faults["response header"] != nil {
		w.send()
		w.faults.reached("response header")
	}
}

func (w *faultyWriter) Write(p []byte) (int, error) {
	if w.faults["mid body"] == nil {
		return w.ResponseWriter.Write(p)
	}
	half, err := w.ResponseWriter.Write(p[:len(p)/2])
	if err != nil {
		return half, err
	}
	w.send()
	w.faults.reached("mid body")
	rest, err := w.ResponseWriter.Write(p[half:])
	return half + rest, err
}

// send flushes the response to the network.
func (w *faultyWriter) send() {
	if err := http.NewResponseController(w.ResponseWriter).Flush(); err != nil {
		panic(err)
	}
}
