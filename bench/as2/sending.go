package main

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/edigw/edigw/bench/invoic"
	"github.com/edigw/edigw/bench/site"
)

const (
	// sinkPartner is the partner under which the gateway knows the sink.
	sinkPartner = "out"
	// submitters is the number of concurrent API clients.
	submitters = 4
	// sendMemoryLimit is the most memory that a gateway may use to accept and send a document of any size.
	sendMemoryLimit = 256 << 20
)

// withSink runs a measurement with a sink, and a gateway that sends signed and encrypted documents to it.
func (r *run) withSink(ctx context.Context, measure func(*gateway, *site.Submitter, *sink) error) (err error) {
	s, err := r.startSink()
	if err != nil {
		return err
	}
	defer s.Close()
	certificate, err := os.ReadFile(filepath.Join(r.keys, sender+".cert.pem"))
	if err != nil {
		return err
	}
	yaml := fmt.Sprintf("kind: Organisation\nid: %s\nidentifiers: [{qualifier: %q, id: %q}]\nas2: {names: [%s]}\n",
		receiver, invoic.Qualifier, invoic.Sender, plainName)
	g, err := r.startGateway(ctx, yaml+documentPartner(sinkPartner, invoic.Recipient, fmt.Sprintf("url: %q", s.URL), certificate))
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, g.Close(context.WithoutCancel(ctx))) }()
	submitter, err := g.Submitter()
	if err != nil {
		return err
	}
	return measure(g, submitter, s)
}

// measureSending has edigw and OpenAS2 send the same 4 KB invoices to one receiver, by turns. Both sign with SHA-256,
// encrypt with AES-128-CBC and verify a signed MDN.
func (r *run) measureSending(ctx context.Context) error {
	return r.withSink(ctx, func(g *gateway, submitter *site.Submitter, s *sink) (err error) {
		ports, err := freeOpenAS2Ports()
		if err != nil {
			return err
		}
		o, err := r.startOpenAS2(ctx, s.URL, []variant{{name: "rate", sign: "SHA256", encrypt: "AES128"}}, nil, ports)
		if err != nil {
			return err
		}
		defer func() { err = errors.Join(err, o.process.Stop()) }()

		var ours, theirs []float64
		for round := range r.rounds + 1 {
			documents := make([][]byte, r.messages)
			for i := range documents {
				documents[i] = invoic.TwentyLines(int64(round*r.messages + i + 1))
			}
			a, err := g.sendAll(ctx, submitter, s, round, documents)
			if err != nil {
				return fmt.Errorf("edigw: %w", err)
			}
			b, err := o.sendAll(ctx, s, round, documents)
			if err != nil {
				return fmt.Errorf("OpenAS2: %w", err)
			}
			name := "warm-up"
			if round > 0 {
				name, ours, theirs = fmt.Sprint("round ", round), append(ours, a), append(theirs, b)
			}
			fmt.Fprintf(r.Out, "%-8s edigw %6.1f/s   OpenAS2 %6.1f/s\n", name, a, b)
		}
		a, b := median(ours), median(theirs)
		r.Says(fmt.Sprintf("4 KB, median of %d rounds of %d: edigw %.1f/s, OpenAS2 %.1f/s, ratio %.2f", r.rounds, r.messages, a, b, a/b), nil)
		return nil
	})
}

func median(values []float64) float64 { return slices.Sorted(slices.Values(values))[len(values)/2] }

// unless returns an error with the given text if ok is false.
func unless(ok bool, text string) error {
	if ok {
		return nil
	}
	return errors.New(text)
}

// sendAll returns the documents per second, from the first submission until the last MDN is committed.
func (g *gateway) sendAll(ctx context.Context, submitter *site.Submitter, s *sink, round int, documents [][]byte) (float64, error) {
	began := time.Now()
	var clients sync.WaitGroup
	errs := make([]error, submitters)
	for c := range submitters {
		clients.Go(func() {
			for i := c; i < len(documents) && errs[c] == nil; i += submitters {
				_, errs[c] = submitter.Submit(ctx, sinkPartner, fmt.Sprint(round, "-", i), bytes.NewReader(documents[i]))
			}
		})
	}
	if clients.Wait(); errors.Join(errs...) != nil {
		return 0, errors.Join(errs...)
	}
	err := await(ctx, func() (bool, error) {
		n, err := g.count(ctx, `select count(*) from outbound_message where status = 'delivered'`)
		return n == int64((round+1)*len(documents)), err
	})
	took := time.Since(began)
	digests, _ := s.reset()
	return float64(len(documents)) / took.Seconds(), errors.Join(err, arrivedOnce(digests, documents))
}

// sendAll returns the documents per second until the last file is in the sent folder. The time starts when the first
// message arrives, so that OpenAS2's polling interval does not count.
func (o *openAS2) sendAll(ctx context.Context, s *sink, round int, documents [][]byte) (float64, error) {
	for i, document := range documents {
		if err := o.send(0, fmt.Sprintf("r%d_%d.edi", round, i), document); err != nil {
			return 0, err
		}
	}
	sent := filepath.Join(o.dir, "sent")
	err := await(ctx, func() (bool, error) {
		files, err := os.ReadDir(sent)
		if os.IsNotExist(err) {
			return false, nil
		}
		return len(files) == (round+1)*len(documents), err
	})
	if err != nil {
		return 0, fmt.Errorf("%w: %s", err, o.process.Said())
	}
	digests, first := s.reset()
	return float64(len(documents)) / time.Since(first).Seconds(), arrivedOnce(digests, documents)
}

func await(ctx context.Context, done func() (bool, error)) error {
	for end := time.Now().Add(3 * time.Minute); time.Now().Before(end) && ctx.Err() == nil; time.Sleep(50 * time.Millisecond) {
		if ok, err := done(); ok || err != nil {
			return err
		}
	}
	return errors.New("not all documents were sent in time")
}

func arrivedOnce(digests map[[sha256.Size]byte]int, documents [][]byte) error {
	for i, document := range documents {
		if n := digests[sha256.Sum256(document)]; n != 1 {
			return fmt.Errorf("document %d has arrived %d times", i, n)
		}
	}
	return nil
}

// bigInvoiceLines is the number of lines of each invoice in the large interchange. A line has about 190 bytes.
const bigInvoiceLines = 100

// measureBigSending submits one interchange of at least r.bigSize bytes and reports the gateway's peak memory.
func (r *run) measureBigSending(ctx context.Context) error {
	return r.withSink(ctx, func(g *gateway, submitter *site.Submitter, s *sink) (err error) {
		file, err := os.Create(filepath.Join(r.work, "big.edi"))
		if err != nil {
			return err
		}
		defer func() { err = errors.Join(err, file.Close()) }()
		sum, invoices := sha256.New(), r.bigSize/(bigInvoiceLines*180)+1
		if err := invoic.Many(io.MultiWriter(file, sum), 1, invoices, bigInvoiceLines); err != nil {
			return err
		}
		size, err := file.Seek(0, io.SeekCurrent)
		if err != nil {
			return err
		}
		step := func(name string, began time.Time) error {
			peak, err := site.PeakMemory(g.Running.Pid)
			r.Says(fmt.Sprintf("%d invoices, %d MiB, %s in %.1f s: the gateway's peak memory is %d MiB of %d", invoices, size>>20, name,
				time.Since(began).Seconds(), peak>>20, sendMemoryLimit>>20), unless(peak <= sendMemoryLimit, "over the limit"))
			return err
		}
		began := time.Now()
		id, err := submitter.Submit(ctx, sinkPartner, "big", io.NewSectionReader(file, 0, size))
		if err != nil {
			return err
		}
		if err := step("submitted", began); err != nil {
			return err
		}
		began = time.Now()
		if _, err := submitter.Delivered(ctx, id, 30*time.Minute); err != nil {
			return err
		}
		digests, _ := s.reset()
		r.Says("the interchange has arrived once and unchanged", unless(digests[[sha256.Size]byte(sum.Sum(nil))] == 1, "it has not"))
		return step("delivered", began)
	})
}
