package pdf

import (
	"bytes"
	"context"
	"encoding/binary"
	"encoding/gob"
	"io"
	"os"
	"os/signal"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/edigw/edigw/edi"
)

// A worker reads requests from standard input until that is closed. A request is a length of eight bytes followed by a
// PDF, and is answered on standard output with a gob-encoded response. A PDF above largeSize does not follow its
// length. The worker asks for its parts instead, with responses that have only Want.

// response is the result of one request: invoices, or the code and text of a refusal.
type response struct {
	Content    Content
	Code, Text string
	Retire     bool // the worker holds much memory, and should be replaced
	Want       span
}

// span is a range of a PDF.
type span struct{ Offset, Length int64 }

// Exit statuses of a worker.
const (
	exitCrash  = 2 // the Go runtime's status after a fatal error
	exitBroken = 10
	exitCPU    = 11
	exitMemory = 12
)

const (
	maxStack      = 16 << 20
	retireAbove   = 48 << 20 // bytes of memory
	watchInterval = 10 * time.Millisecond
)

// serve runs the worker and returns its exit status.
func serve(in io.Reader, out io.Writer, parse func(context.Context, io.ReadSeeker) (Content, error), cpu time.Duration) int {
	// A terminal or service manager signals the whole group, but the parent still has deliveries to finish.
	signal.Ignore(os.Interrupt, syscall.SIGTERM, syscall.SIGHUP)
	runtime.GOMAXPROCS(1)
	debug.SetMaxStack(maxStack)
	debug.SetGCPercent(400)
	responses := gob.NewEncoder(out)
	var buffer []byte
	for {
		var size int64
		if err := binary.Read(in, binary.BigEndian, &size); err == io.EOF {
			return 0
		} else if err != nil || size < 0 || size > maxSize {
			return exitBroken
		}
		remote := &remoteFile{in: in, requests: responses, size: size, blocks: map[int64][]byte{}}
		var file io.ReadSeeker = io.NewSectionReader(remote, 0, size)
		if size <= largeSize {
			if int64(cap(buffer)) < size {
				buffer = make([]byte, size)
			}
			if _, err := io.ReadFull(in, buffer[:size]); err != nil {
				return exitBroken
			}
			file = bytes.NewReader(buffer[:size])
		}
		stop := watch(baseMemory+2*size, cpu)
		content, err := parse(context.Background(), file)
		stop()
		if remote.err != nil {
			return exitBroken
		}
		r := response{Content: content, Retire: memoryInUse() > retireAbove}
		if fault := edi.AsError(err); fault != nil {
			r.Code, r.Text = fault.Code, fault.Text
		} else if err != nil {
			return exitBroken
		}
		if responses.Encode(r) != nil {
			return exitBroken
		}
	}
}

// watch ends the process if it exceeds the limits before stop is called. It measures CPU time rather than elapsed time,
// so that a busy machine does not cause a refusal. Resource limits of the kernel would not do: they count CPU time over
// the life of the process, and address space that Go has only reserved.
func watch(memory int64, cpu time.Duration) (stop func()) {
	debug.SetMemoryLimit(memory - baseMemory*2/3) // garbage alone must not reach the limit
	deadline := cpuTime() + cpu
	var stopped atomic.Bool
	var check func()
	check = func() {
		switch {
		case stopped.Load():
		case memoryInUse() > memory:
			os.Exit(exitMemory)
		case cpuTime() > deadline:
			os.Exit(exitCPU)
		default:
			time.AfterFunc(watchInterval, check)
		}
	}
	first := time.AfterFunc(watchInterval, check)
	return func() {
		stopped.Store(true)
		first.Stop()
	}
}

func memoryInUse() int64 {
	samples := []metrics.Sample{{Name: "/memory/classes/total:bytes"}, {Name: "/memory/classes/heap/released:bytes"}}
	metrics.Read(samples)
	return int64(samples[0].Value.Uint64() - samples[1].Value.Uint64())
}

func cpuTime() time.Duration {
	var usage syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &usage) // fails only for invalid arguments
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}
