package pdf

import (
	"context"
	"encoding/binary"
	"encoding/gob"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"runtime"
	"runtime/debug"
	"sync/atomic"

	"github.com/edigw/edigw/edi"
)

// workerArgument is the only argument of a worker process.
const workerArgument = "--pdf-worker"

// workers is nil until Isolate is called.
var workers atomic.Pointer[pool]

// Isolate makes Read parse PDFs in child processes that run the current executable. Call it first in main: if this
// process is such a child, Isolate serves the parent and exits. Children start on demand and end with their parent.
func Isolate() {
	if len(os.Args) == 2 && os.Args[1] == workerArgument {
		os.Exit(serve(os.Stdin, os.Stdout, read, maxCPU))
	}
	workers.Store(newPool(min(runtime.GOMAXPROCS(0), maxWorkers)))
}

const (
	maxWorkers = 4
	largeSize  = 8 << 20 // larger PDFs are read one at a time, and on demand
)

// pool limits the number of workers and keeps them between requests.
type pool struct {
	slots chan struct{} // one token for each running request
	large chan struct{}
	idle  chan *worker
}

func newPool(size int) *pool {
	return &pool{slots: make(chan struct{}, size), large: make(chan struct{}, 1), idle: make(chan *worker, size)}
}

func acquire(ctx context.Context, slots chan struct{}) error {
	select {
	case slots <- struct{}{}:
		return nil
	case <-ctx.Done():
		return fmt.Errorf("wait for a PDF worker: %w", ctx.Err())
	}
}

// read is Read in a worker.
func (p *pool) read(ctx context.Context, payload *edi.Payload, offset, length int64) (Content, error) {
	if length > largeSize {
		if err := acquire(ctx, p.large); err != nil {
			return Content{}, err
		}
		defer func() { <-p.large }()
		debug.FreeOSMemory() // the worker shares the memory limit of a container with this process's garbage
	}
	if err := acquire(ctx, p.slots); err != nil {
		return Content{}, err
	}
	defer func() { <-p.slots }()
	select {
	case w := <-p.idle:
		content, err := p.ask(ctx, w, payload, offset, length)
		if err == nil || edi.AsError(err) != nil || ctx.Err() != nil {
			return content, err
		}
		// The worker may have been killed while it was idle.
	default:
	}
	w, err := startWorker()
	if err != nil {
		return Content{}, fmt.Errorf("start a PDF worker: %w", err)
	}
	return p.ask(ctx, w, payload, offset, length)
}

// ask sends one request to w, and then keeps or ends w.
func (p *pool) ask(ctx context.Context, w *worker, payload *edi.Payload, offset, length int64) (Content, error) {
	stop := context.AfterFunc(ctx, w.kill)
	var r response
	err := w.send(payload, offset, length)
	sent := err == nil
	if sent {
		r, err = w.receive(payload, offset, length)
	}
	if stop() && err == nil && !r.Retire {
		p.idle <- w
	} else if status := w.end(); err != nil {
		return Content{}, failure(sent, status, errors.Join(ctx.Err(), err))
	}
	if r.Code != "" {
		return r.Content, Refusal(r.Code, r.Text)
	}
	return r.Content, nil
}

// failure explains why a worker did not respond. The PDF is refused only if the worker ended itself after receiving it;
// a refusal is stored, so it must not result from a signal or an overloaded machine.
func failure(sent bool, status int, err error) error {
	switch {
	case sent && status == exitCPU:
		return exceeds("reading the PDF takes more than %v of CPU time", maxCPU)
	case sent && status == exitMemory:
		return exceeds("reading the PDF takes too much memory")
	case sent && status == exitCrash:
		return damaged("it crashed the PDF reader")
	}
	return fmt.Errorf("the PDF worker ended with status %d: %w", status, err)
}

// worker is a child process.
type worker struct {
	cmd       *exec.Cmd
	requests  io.Writer
	responses *gob.Decoder
}

func startWorker() (*worker, error) {
	path, err := executable()
	if err != nil {
		return nil, err
	}
	// The worker needs no settings, and must not see the secrets among them.
	cmd := &exec.Cmd{Path: path, Args: []string{os.Args[0], workerArgument}, Env: []string{"GOTRACEBACK=none"}}
	requests, err := cmd.StdinPipe()
	if err != nil {
		return nil, err
	}
	responses, err := cmd.StdoutPipe()
	if err != nil {
		return nil, errors.Join(err, requests.Close())
	}
	return &worker{cmd, requests, gob.NewDecoder(responses)}, cmd.Start()
}

// executable returns a path to the running program. On Linux it is valid even after an upgrade has replaced the file.
func executable() (string, error) {
	if runtime.GOOS == "linux" {
		return "/proc/self/exe", nil
	}
	return os.Executable()
}

// send writes a request.
func (w *worker) send(payload *edi.Payload, offset, length int64) error {
	if err := binary.Write(w.requests, binary.BigEndian, length); err != nil || length > largeSize {
		return err
	}
	return w.write(payload, offset, length)
}

// receive supplies the parts of the PDF that the worker asks for, and returns its final response.
func (w *worker) receive(payload *edi.Payload, offset, length int64) (response, error) {
	for {
		var r response
		if err := w.responses.Decode(&r); err != nil || r.Want == (span{}) {
			return r, err
		}
		if r.Want.Offset < 0 || r.Want.Length < 0 || r.Want.Length > length-r.Want.Offset {
			return response{}, fmt.Errorf("it asked for %d bytes at offset %d of %d", r.Want.Length, r.Want.Offset, length)
		}
		if err := w.write(payload, offset+r.Want.Offset, r.Want.Length); err != nil {
			return response{}, err
		}
	}
}

func (w *worker) write(payload *edi.Payload, offset, length int64) error {
	if b, ok := payload.InMemory(); ok {
		_, err := w.requests.Write(b[offset:][:length])
		return err
	}
	_, err := io.CopyN(w.requests, payload.Reader(offset, length), length)
	return err
}

func (w *worker) kill() { _ = w.cmd.Process.Kill() } // fails only if the process has ended

// end stops the worker and returns its exit status, which is -1 if it had not exited by itself.
func (w *worker) end() int {
	w.kill()
	_ = w.cmd.Wait() // the status is the result
	return w.cmd.ProcessState.ExitCode()
}
