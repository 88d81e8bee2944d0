//go:build linux

package browser_test

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/chromedp"
)

var screenshots = flag.String("screenshots", "", "folder for a picture of every page, light and dark, wide and narrow")

// Widths of the window, in CSS pixels.
const (
	wide   = 1440
	zoomed = 640 // 1280 at 200 %
	narrow = 360
)

func TestEveryPage(t *testing.T) {
	for name, tour := range map[string]func(*testing.T){
		"people": peopleTour, "drift": driftTour, "messages": messagesTour, "partners": partnersTour, "operations": operationsTour, "retention": retentionTour,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			tour(t)
		})
	}
}

// look judges the page as it stands: axe-core finds nothing serious, wide and light or narrow
// and dark, and nothing reaches out of the window.
func (b *browser) look(name string) {
	b.t.Helper()
	axe, err := os.ReadFile("../bin/axe-core/axe.min.js")
	if err != nil {
		b.t.Fatalf("%v: deploy/chromium fetches it", err)
	}
	act(b, chromedp.Evaluate[bool](string(axe)+"\n;true"))
	for _, as := range []struct {
		width           int64
		scheme          string
		judged, picture bool
	}{{zoomed, "light", false, false}, {narrow, "light", false, true}, {narrow, "dark", true, true}, {wide, "dark", false, true}, {wide, "light", true, true}} {
		picture := as.picture && *screenshots != ""
		if !picture && !as.judged && as.width != zoomed {
			continue
		}
		act(b, chromedp.EmulateViewport(as.width, 900))
		_, err := chromedp.Call(b.ctx, emulation.SetEmulatedMedia, emulation.SetEmulatedMediaParams{Features: []*emulation.MediaFeature{{Name: "prefers-color-scheme", Value: as.scheme}}})
		check(b.t, err)
		view := fmt.Sprintf("%s-%d-%s", name, as.width, as.scheme)
		for _, fault := range eval[[]string](b, faults, as.judged) {
			b.t.Errorf("%s: %s", view, fault)
		}
		if picture {
			check(b.t, os.MkdirAll(*screenshots, 0o755))
			check(b.t, os.WriteFile(filepath.Join(*screenshots, view+".png"), act(b, chromedp.FullScreenshot(100)), 0o644))
		}
	}
}

const faults = `async (judged) => {
	scrollTo(0, 0);
	const found = [], root = document.documentElement;
	if (root.scrollWidth > root.clientWidth) {
		const out = [...document.querySelectorAll("body *")].findLast((e) => e.getBoundingClientRect().right > root.clientWidth);
		found.push("wider than the window: " + out?.outerHTML.slice(0, 200));
	}
	if (!judged) return found;
	for (const v of (await axe.run({resultTypes: ["violations"], preload: false})).violations) {
		if (v.impact === "serious" || v.impact === "critical") found.push(v.id + ": " + v.nodes[0].html + " " + v.nodes[0].failureSummary);
	}
	return found;
}`
