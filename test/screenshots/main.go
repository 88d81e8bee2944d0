// Command screenshots saves the console's main pages as PNG files named PAGE-DATA-WIDTH-THEME.png: with the demo's
// history, with no data and with a changed despatch advice, at 390, 1,280 and 1,920 pixels, in both themes.
// Run it with `make screenshots`.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
)

var (
	program = flag.String("program", "bin/edigw", "the edigw binary")
	out     = flag.String("out", "bin/screenshots", "directory for the files")
	only    = flag.String("pages", "", "comma-separated names of the pages to save (default: all)")
	data    = flag.String("data", "history,empty,despatch", "comma-separated sets of data to show")
	running = flag.String("running", "", "data directory of a running `edigw demo --history` to use, instead of loading the history")
	whole   = flag.Bool("whole", false, "save the whole length of each page, not only its first screen")
	images  = flag.String("readme", "", "directory in which to refresh the screenshots of the README and the manual, such as docs/images")
)

func main() {
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := run(ctx)
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "screenshots:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context) error {
	selected, err := selectPages(*only)
	if err != nil {
		return err
	}
	sets := strings.Split(*data, ",")
	if slices.ContainsFunc(sets, func(s string) bool { return s != history && s != empty && s != despatch }) {
		return fmt.Errorf("-data %q: expected %s, %s or %s", *data, history, empty, despatch)
	}
	if err := os.MkdirAll(*out, 0o755); err != nil {
		return err
	}
	chromium, stop, err := startChromium(ctx)
	defer stop()
	if err != nil {
		return err
	}
	var all sync.WaitGroup
	failures := make([]error, len(sets))
	for i, set := range sets {
		all.Go(func() {
			if err := saveSet(chromium, set, selected); err != nil {
				failures[i] = fmt.Errorf("%s: %w", set, err)
			}
		})
	}
	all.Wait()
	return errors.Join(failures...)
}

// saveSet starts a gateway with one set of data and saves its pages. A page that fails does not stop the others.
func saveSet(ctx context.Context, set string, selected []page) (err error) {
	g, err := startGateway(ctx, set)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, g.stop()) }()
	link, err := g.signInLink(ctx)
	if err != nil {
		return err
	}
	b, closeBrowser, err := signIn(ctx, link)
	defer closeBrowser()
	if err != nil {
		return err
	}
	for _, p := range selected {
		if !p.inSet(set) {
			continue
		}
		if failure := savePage(b, g, set, p); failure != nil {
			err = errors.Join(err, fmt.Errorf("%s: %w", p.name, failure))
		}
	}
	return err
}

func savePage(b browser, g *gateway, set string, p page) (err error) {
	path := p.path
	if p.find != nil {
		if path, err = p.find(b.ctx, g); err != nil {
			return err
		}
	}
	if err := b.open(g.url + path); err != nil {
		return err
	}
	if p.choose != "" {
		if err := b.choose(p.choose); err != nil {
			return err
		}
	}
	for _, v := range views {
		file := filepath.Join(*out, fmt.Sprintf("%s-%s-%d-%s.png", p.name, set, v.width, v.theme))
		if err := b.save(file, v, *whole); err != nil {
			return err
		}
	}
	if *images != "" && set != empty && p.readme != "" {
		if err := b.saveForManual(filepath.Join(*images, p.readme)); err != nil {
			return err
		}
	}
	fmt.Printf("%-8s %-13s %s\n", set, p.name, path)
	return nil
}
