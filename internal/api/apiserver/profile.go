package apiserver

import (
	"bytes"
	"cmp"
	"fmt"
	"io"
	"net/http"
	"runtime"
	"runtime/pprof"
	"strconv"
	"time"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/store/accounts"
)

// profileRoute serves runtime profiles if API.Profiling is set. It is not part of the versioned API.
// Package net/http/pprof is not used because it
// registers itself on the default mux and serves the command line, which may contain secrets.
var profileRoute = Route{
	Method: http.MethodGet, Path: "/debug/pprof/{profile}", Role: accounts.Admin, amounts: revealsAmounts,
	do: (*call).profile, Query: []Parameter{{Name: "seconds", Kind: Whole}},
}

const maxProfileSeconds = 300

// profile responds with a profile in the format of "go tool pprof".
func (c *call) profile() error {
	name, err := c.path("profile")
	if err != nil {
		return err
	}
	var body bytes.Buffer
	switch name {
	case "profile":
		err = c.profileCPU(&body)
	case "heap", "allocs", "goroutine", "threadcreate":
		if c.text["seconds"] != "" {
			return badParameter("parameter \"seconds\" applies only to the CPU profile; omit it")
		}
		if name == "heap" || name == "allocs" {
			runtime.GC() // these profiles end at the last collection
		}
		err = pprof.Lookup(name).WriteTo(&body, 0)
	default:
		return &api.Problem{Status: http.StatusNotFound, Type: "not-found",
			Detail: fmt.Sprintf("unknown profile %q: use profile, heap, allocs, goroutine or threadcreate", name)}
	}
	if err != nil {
		return err
	}
	c.api.Log.InfoContext(c.ctx(), "profile taken", "path", c.r.URL.Path, "person", c.who.Person)
	c.w.Header().Set("Content-Type", "application/octet-stream")
	_, _ = body.WriteTo(c.w) // fails only if the client has disconnected
	return nil
}

// profileCPU samples the CPU for the requested time, or until the client disconnects or the server stops.
func (c *call) profileCPU(w io.Writer) error {
	seconds, err := strconv.Atoi(cmp.Or(c.text["seconds"], "30"))
	if err != nil || seconds < 1 || seconds > maxProfileSeconds {
		return badParameter("parameter \"seconds\" must be between 1 and %d", maxProfileSeconds)
	}
	if err := pprof.StartCPUProfile(w); err != nil {
		return &api.Problem{Status: http.StatusConflict, Type: "busy",
			Detail: "another CPU profile is in progress; retry when it has finished"}
	}
	defer pprof.StopCPUProfile()
	select {
	case <-time.After(time.Duration(seconds) * time.Second):
	case <-c.ctx().Done():
	case <-c.api.Stopping:
	}
	return nil
}
