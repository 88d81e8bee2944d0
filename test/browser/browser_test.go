//go:build integration && linux

package browser_test

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/chromedp"

	"github.com/edigw/edigw/internal/testkit/wait"
)

// chromium is the one process in which all browsers are, each with cookies of its own.
var chromium context.Context

func startChromium() (stop func(), err error) {
	options := append(chromedp.DefaultExecAllocatorOptions[:], chromedp.DisableGPU, chromedp.StartTimeout(wait.Stall),
		chromedp.Flag("disable-quic", true), chromedp.Flag("disable-component-update", true),
		chromedp.Flag("host-resolver-rules", "MAP * ~NOTFOUND, EXCLUDE 127.0.0.1"), chromedp.Env("TZ=Europe/Berlin"))
	// With these every page would get a new process or frame, and compile axe-core anew.
	options = append(options, chromedp.Flag("disable-features", "Translate,BackForwardCache,ProactivelySwapBrowsingInstance,RenderDocument,SpareRendererForSitePerProcess"))
	// Each page lives for less than a second, so optimising its scripts and compositing on a thread cost more than they save.
	options = append(options, chromedp.Flag("js-flags", "--no-maglev --no-turbofan --no-flush-bytecode --min-semi-space-size=32"))
	if *screenshots == "" { // a screenshot hangs without the compositor thread
		options = append(options, chromedp.Flag("disable-threaded-compositing", true), chromedp.Flag("disable-threaded-animation", true))
	}
	// The whole browser draws tabs and toolbars even when headless, which takes as long as our pages.
	// QUIRK: the script that Debian puts on PATH does not exec, so its Chromium would outlive us.
	if shell, err := exec.LookPath("/usr/lib/chromium/chromium-headless-shell"); err == nil {
		options = append(options, chromedp.ExecPath(shell))
	}
	if os.Geteuid() == 0 {
		options = append(options, chromedp.NoSandbox)
	}
	allocator, stop := chromedp.NewExecAllocator(context.Background(), options...)
	chromium, _ = chromedp.NewContext(allocator) // it ends with its allocator
	if err := chromedp.Do(chromium); err != nil {
		return stop, fmt.Errorf("start Chromium, which `test/install chromium` installs: %w", err)
	}
	return stop, nil
}

// browser is one person's. Selectors are CSS. An error in its console, which a violation of
// the content security policy is, fails the test.
type browser struct {
	t      *testing.T
	site   *site
	ctx    context.Context
	status int  // of the page that was loaded last
	strict bool // look also reports the minor and moderate findings of axe-core, which takes longer

	loaded func() // if not nil, it is called for each page that is loaded
}

func (s *site) browser() *browser {
	s.t.Helper()
	ctx, cancel := chromedp.NewContext(chromium, chromedp.WithNewBrowserContext())
	b := &browser{t: s.t, site: s, ctx: ctx}
	check(s.t, chromedp.Do(ctx, chromedp.EmulateViewport(wide, 900)))
	_, err := chromedp.Call(ctx, emulation.SetFocusEmulationEnabled, emulation.SetFocusEmulationEnabledParams{Enabled: true})
	check(s.t, err)
	said, ended := chromedp.Console(ctx), make(chan struct{})
	go func() {
		defer close(ended)
		for m, err := range said {
			if err != nil {
				return
			}
			// The status of a page is the test's to judge, and a live one loses a gateway that is restarted.
			ofPage := strings.HasPrefix(m.Text, "Failed to load resource") && !strings.Contains(m.URL, "/assets/")
			if (m.Type == chromedp.ConsoleError || m.Type == chromedp.ConsoleException) && !ofPage {
				s.blame("the browser's console: " + m.Text + " at " + m.URL)
			}
		}
	}()
	s.t.Cleanup(func() {
		cancel()
		<-ended
	})
	return b
}

// withoutScripts turns JavaScript off for the pages that follow.
func (b *browser) withoutScripts() {
	_, err := chromedp.Call(b.ctx, emulation.SetScriptExecutionDisabled, emulation.SetScriptExecutionDisabledParams{Value: true})
	check(b.t, err)
}

func act[T any](b *browser, action chromedp.Action[T]) T {
	b.t.Helper()
	ctx, cancel := context.WithTimeout(b.ctx, wait.Stall)
	defer cancel()
	value, err := chromedp.Run(ctx, action)
	check(b.t, err)
	return value
}

// eval calls a function of JavaScript in the page.
func eval[T any](b *browser, function string, args ...any) T {
	b.t.Helper()
	list, err := json.Marshal(append([]any{}, args...))
	check(b.t, err)
	return act(b, chromedp.Evaluate[T](fmt.Sprintf("(%s)(...%s)", function, list), chromedp.EvalAwaitPromise))
}

// loads does what leads to another page, and waits for that.
func (b *browser) loads(action chromedp.Action[chromedp.Void]) {
	b.t.Helper()
	ctx, cancel := context.WithTimeout(b.ctx, wait.Stall)
	defer cancel()
	response, err := chromedp.RunResponse(ctx, action)
	if err != nil {
		b.t.Fatalf("no page was loaded: %v; at %s:\n%s", err, b.at(), b.text("body"))
	}
	if b.status = int(response.Status); b.status >= 500 {
		b.t.Fatalf("%s: %d", b.at(), b.status)
	}
	if b.loaded != nil {
		b.loaded()
	}
}

// open goes to a path of the console, or to a URL.
func (b *browser) open(address string) {
	b.t.Helper()
	if strings.HasPrefix(address, "/") {
		address = b.site.console + address
	}
	b.loads(chromedp.Navigate(address))
}

// follow clicks on a link, or on a button that sends its form.
func (b *browser) follow(selector string) { b.t.Helper(); b.loads(b.mouse(selector)) }

// click clicks on what leaves the browser on its page.
func (b *browser) click(selector string) { b.t.Helper(); act(b, b.mouse(selector)) }

func (b *browser) mouse(selector string) chromedp.Action[chromedp.Void] {
	b.t.Helper()
	at := eval[[]float64](b, `(selector) => {
		const e = document.querySelector(selector);
		if (!e?.checkVisibility()) return [];
		e.scrollIntoView({block: "center"});
		const r = e.getClientRects()[0];
		return [r.x + r.width / 2, r.y + r.height / 2];
	}`, selector)
	if len(at) == 0 {
		b.t.Fatalf("%s is not to be seen at %s:\n%s", selector, b.at(), b.text("body"))
	}
	return chromedp.MouseClickXY(at[0], at[1])
}

// press presses keys; pressOn such as lead to another page. "\r" is Enter.
func (b *browser) press(keys string)   { b.t.Helper(); act(b, chromedp.KeyEvent(keys)) }
func (b *browser) pressOn(keys string) { b.t.Helper(); b.loads(chromedp.KeyEvent(keys)) }

// fill gives the fields of a form values, names and values in turn.
func (b *browser) fill(form string, pairs ...string) {
	b.t.Helper()
	for i := 0; i < len(pairs); i += 2 {
		if !eval[bool](b, `(form, name, value) => {
			const boxes = [...document.querySelectorAll(form + " .picker input")].filter((box) => box.name === name);
			for (const box of boxes) box.checked = value.split(", ").includes(box.value);
			if (boxes.length) return boxes.filter((box) => box.checked).length === value.split(", ").length;
			const e = document.querySelector(form)?.elements[name];
			if (!e) return false;
			e.value = value;
			e.dispatchEvent?.(new Event("change", {bubbles: true}));
			return e.value === value;
		}`, form, pairs[i], pairs[i+1]) {
			b.t.Fatalf("%s at %s has no field %s that takes %q:\n%s", form, b.at(), pairs[i], pairs[i+1], b.text("body"))
		}
	}
}

// submit fills a form and clicks on its first button.
func (b *browser) submit(form string, pairs ...string) {
	b.t.Helper()
	b.fill(form, pairs...)
	b.follow(form + " button:not([type=button])")
}

func (b *browser) choosePassword(password string) {
	b.t.Helper()
	b.submit("main form:has([name=again])", "password", password, "again", password)
}

// at is the address of the page, without its host.
func (b *browser) at() string { return eval[string](b, `() => location.pathname + location.search`) }

// text is what can be read in all elements of a selector, with single spaces.
func (b *browser) text(selector string) string {
	b.t.Helper()
	return strings.Join(strings.Fields(eval[string](b, `(s) => [...document.querySelectorAll(s)].map((e) => e.innerText).join(" ")`, selector)), " ")
}

// sees fails unless the page shows each text now.
func (b *browser) sees(texts ...string) {
	b.t.Helper()
	shown := b.text("main")
	for _, text := range texts {
		if !strings.Contains(shown, text) {
			b.t.Errorf("%s does not show %q:\n%s", b.at(), text, shown)
		}
	}
}

// awaits is sees for what a live page comes to show.
func (b *browser) awaits(text string) {
	b.t.Helper()
	b.until("the page shows "+text, func() bool { return strings.Contains(b.text("main"), text) })
}

// until is wait.Until, and logs the page if the wait fails.
func (b *browser) until(description string, holds func() bool) {
	b.t.Helper()
	done := false
	defer func() {
		if !done {
			b.t.Logf("%s shows:\n%s", b.at(), b.text("main"))
		}
	}()
	wait.Until(b.t, description, holds)
	done = true
}

// lacks fails where a text stands anywhere in the page, seen or not.
func (b *browser) lacks(text string) {
	b.t.Helper()
	if strings.Contains(eval[string](b, `() => document.body.outerHTML`), text) || strings.Contains(b.text("body"), text) {
		b.t.Fatalf("%s has %q:\n%s", b.at(), text, b.text("main"))
	}
}

// awaitPath waits until pages that lead on by themselves have arrived at a path.
func (b *browser) awaitPath(path string) {
	b.t.Helper()
	b.until("the browser is at "+path, func() bool {
		at, err := chromedp.Run(b.ctx, chromedp.Evaluate[string](`document.readyState + " " + location.pathname`))
		return err == nil && at == "complete "+path // it fails while a page is being replaced
	})
}
