//go:build integration && linux

package browser_test

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/chromedp"

	"github.com/edigw/edigw/internal/testkit/wait"
)

var screenshots = flag.String("screenshots", "", "folder for a picture of every page, light and dark, wide and narrow")

// Widths of the window, in CSS pixels.
const (
	wide   = 1440
	zoomed = 640 // 1280 at 200 %
	narrow = 360
)

// looked has the names of the templates whose page was judged.
var looked sync.Map

// TestMainPages is the part of TestEveryPage that CI runs.
func TestMainPages(t *testing.T) {
	tours := map[string]func(*testing.T){
		"changes":   changesTour,
		"documents": documentsTour,
		"drift":     driftTour,
		"problems":  problemsTour,
		"queue":     queueTour,
		"retention": retentionTour,
		"people":    peopleTour,
	}
	runTours(t, tours, func(string) bool { return false })
}

// runTours also checks that the tours have opened every template that they must cover.
func runTours(t *testing.T, tours map[string]func(*testing.T), mustCover func(page string) bool) {
	left := len(tours) // by -run
	t.Cleanup(func() {
		files, err := os.ReadDir("../../web/templates")
		check(t, err)
		for _, f := range files {
			name := strings.TrimSuffix(f.Name(), ".html")
			if _, seen := looked.Load(name); !seen && left == 0 && name != "layout" && name[0] != '_' && mustCover(name) {
				t.Errorf("no tour looks at %s", f.Name())
			}
		}
	})
	for name, tour := range tours {
		t.Run(name, func(t *testing.T) {
			left--
			t.Parallel()
			tour(t)
		})
	}
}

// look judges the page as it stands: axe-core finds nothing serious, wide and light or narrow
// and dark, nothing reaches out of the window, and on a phone the content starts on the first screen.
func (b *browser) look(name string) {
	b.t.Helper()
	axe, err := os.ReadFile("../../bin/axe-core/axe.min.js")
	if err != nil {
		b.t.Fatalf("%v: run `test/install chromium`", err)
	}
	act(b, chromedp.Evaluate[bool](string(axe)+"\n;true"))
	looked.Store(eval[string](b, `() => document.body.dataset.page`), true)
	if *screenshots != "" {
		b.findBrokenWords(name)
	}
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
		for _, fault := range eval[[]string](b, faults, as.judged, b.strict) {
			b.site.blame(view + ": " + fault)
		}
		if picture {
			check(b.t, os.MkdirAll(*screenshots, 0o755))
			check(b.t, os.WriteFile(filepath.Join(*screenshots, view+".png"), act(b, chromedp.FullScreenshot(100)), 0o644))
		}
	}
}

// findBrokenWords reports the words that take two lines on a phone, a laptop or a large screen.
func (b *browser) findBrokenWords(name string) {
	for _, width := range []int64{390, 1280, 1920} {
		act(b, chromedp.EmulateViewport(width, 900))
		for _, word := range eval[[]string](b, brokenWords) {
			b.site.blame(fmt.Sprintf("%s-%d: a word is broken across lines: %s", name, width, word))
		}
	}
}

// brokenWords finds the words, document numbers and account numbers that take two lines. It ignores source text, and anything
// that is longer than an IBAN can be, such as a digest or a URL.
const brokenWords = `() => {
	const found = [], texts = document.createTreeWalker(document.querySelector("main"), NodeFilter.SHOW_TEXT), range = new Range();
	for (let text; text = texts.nextNode();) {
		if (text.parentElement.closest("pre, textarea, .raw, .unseen") || !text.parentElement.checkVisibility()) continue;
		range.selectNodeContents(text);
		if (range.getClientRects().length < 2) continue;
		const words = text.parentElement.closest("code") ? /[\p{Script=Latin}\d]+/gu : /(?<![\w-])[A-Z]{1,4}-\d{1,12}(?![\w-])|[\p{Script=Latin}\d]+/gu;
		for (const run of text.data.matchAll(/\S+/g)) {
			for (const word of run[0].length > 34 ? [] : run[0].matchAll(words)) {
				range.setStart(text, run.index + word.index);
				range.setEnd(text, run.index + word.index + word[0].length);
				if (new Set([...range.getClientRects()].map((r) => r.top)).size > 1) found.push(word[0] + " in " + text.parentElement.outerHTML.slice(0, 200));
			}
		}
	}
	return found.slice(0, 5);
}`

const faults = `async (judged, strict) => {
	scrollTo(0, 0);
	const found = [], root = document.documentElement;
	if (root.scrollWidth > root.clientWidth) {
		const out = [...document.querySelectorAll("body *")].findLast((e) => e.getBoundingClientRect().right > root.clientWidth);
		found.push("wider than the window: " + out?.outerHTML.slice(0, 200));
	}
	if (!judged) return found;
	if (document.querySelector(".shell:not([data-page=account], [data-page=error]) .side:not(:has([aria-current]))")) found.push("no item of the menu is current");
	if (innerWidth <= 360) {
		// Headings, tabs and filters are not content. A small phone shows 640 pixels, and a line needs 40 of them.
		const content = [...document.querySelectorAll("main :is(tbody tr, .card, .empty, .stat, .timeline, .facts, pre, [role=alert], .state-note, form[method=post] label)")].find((e) => e.checkVisibility());
		const top = (content ?? document.querySelector("main > :last-child")).getBoundingClientRect().top;
		if (top > 600) found.push("the content starts below the first screen, at " + Math.round(top) + " px");
	}
	// What a rule finds has the rule's impact: those that cannot find anything serious need not run.
	const rules = Object.fromEntries(axe._audit.rules.filter((r) => r.impact === "minor" || r.impact === "moderate").map((r) => [r.id, {enabled: false}]));
	for (const v of (await axe.run({rules: strict ? {} : rules, resultTypes: ["violations"], preload: false})).violations) {
		if (strict || v.impact === "serious" || v.impact === "critical") found.push(v.id + ": " + v.nodes[0].html + " " + v.nodes[0].failureSummary);
	}
	return found;
}`

// onLaptop runs do in a window of 1,360 × 768.
func (b *browser) onLaptop(do func()) {
	act(b, chromedp.EmulateViewport(1360, 768))
	do()
	act(b, chromedp.EmulateViewport(wide, 900))
}

// looksDecidable is a strict look at a page whose form has been filled in. On a laptop, the whole form and the first
// difference must be on the first screen.
func (b *browser) looksDecidable(name, form string) {
	b.t.Helper()
	b.onLaptop(func() {
		for _, selector := range []string{form + " button", "#comparison [data-change]"} {
			bottom := eval[float64](b, `(s) => { scrollTo(0, 0); return document.querySelector(s).getBoundingClientRect().bottom }`, selector)
			if bottom == 0 || bottom > 768 {
				b.t.Errorf("%s: %s ends at %.0f px", name, selector, bottom)
			}
		}
	})
	defer func(was bool) { b.strict = was }(b.strict)
	b.strict = true
	b.look(name)
}

// keepsWhole fails if word is not on the page, or is broken over two lines at that width.
func (b *browser) keepsWhole(word string, width int64) {
	b.t.Helper()
	act(b, chromedp.EmulateViewport(width, 900))
	lines := eval[int](b, `(word) => {
		const texts = document.createTreeWalker(document.querySelector("main"), NodeFilter.SHOW_TEXT), range = new Range();
		for (let text; text = texts.nextNode();) {
			const at = text.data.indexOf(word);
			if (at < 0) continue;
			range.setStart(text, at);
			range.setEnd(text, at + word.length);
			return range.getClientRects().length;
		}
		return 0;
	}`, word)
	if lines != 1 {
		b.t.Errorf("%s takes %d lines at %d px", word, lines, width)
	}
	act(b, chromedp.EmulateViewport(wide, 900))
}

func TestAFaultyPageIsFound(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	found := make(chan string, 100)
	s.blame = func(fault ...any) { found <- fmt.Sprint(fault...) }
	b := s.browser()
	b.open("/sign-in")
	eval[bool](b, `() => {
		document.body.insertAdjacentHTML("beforeend", '<input style="color: red"><canvas width="500"></canvas>');
		document.body.insertAdjacentHTML("afterbegin", '<canvas width="10" height="700"></canvas>');
		document.querySelector("main").insertAdjacentHTML("beforeend", "<p>DE89370400440532013000</p>");
		document.querySelector("main").lastChild.style.width = "5em";
		setTimeout(() => { throw new Error("planted"); });
		return true;
	}`)
	b.findBrokenWords("faulty")
	b.look("faulty")
	told := ""
	for _, want := range []string{"Content Security Policy", "planted", "label: <input", "wider than the window", "broken across lines: DE89", "below the first screen"} {
		wait.Until(t, want+" is told", func() bool {
			for len(found) > 0 {
				told += <-found
			}
			return strings.Contains(told, want)
		})
	}
}

func TestTheMenuOpensOnAPhoneWithoutScripts(t *testing.T) {
	t.Parallel()
	b := newSite(t).signedIn("ada", "viewer")
	b.withoutScripts()
	act(b, chromedp.EmulateViewport(narrow, 640))
	b.open("/messages")
	if eval[bool](b, `() => document.querySelector("#menu").checkVisibility()`) {
		t.Error("the menu is not collapsed")
	}
	b.click("#open-menu")
	if *screenshots != "" {
		check(t, os.WriteFile(filepath.Join(*screenshots, "menu-360-light.png"), act(b, chromedp.FullScreenshot(100)), 0o644))
	}
	b.click("#group-setup")
	b.follow(`#menu a[href="/organisation"]`)
	if b.at() != "/organisation" {
		t.Errorf("the menu leads to %s", b.at())
	}
}
