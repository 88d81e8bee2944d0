package main

import (
	"context"
	"crypto/rand"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"time"

	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/chromedp"
)

// view is a window size in CSS pixels and a colour scheme.
type view struct {
	theme         string
	width, height int64
}

// views are those in which every page is saved.
var views = []view{
	{"light", 1280, 800}, {"dark", 1280, 800}, {"dark", 1920, 1080}, {"light", 1920, 1080}, {"light", 390, 844}, {"dark", 390, 844},
}

// manualView is the view that the manual shows.
var manualView = view{"light", 1360, 768}

const timeout = time.Minute

func startChromium(ctx context.Context) (chromium context.Context, stop func(), err error) {
	options := append(chromedp.DefaultExecAllocatorOptions[:], chromedp.DisableGPU, chromedp.StartTimeout(timeout),
		chromedp.Flag("disable-component-update", true), chromedp.Flag("host-resolver-rules", "MAP * ~NOTFOUND, EXCLUDE 127.0.0.1"),
		chromedp.Env("TZ=Europe/Berlin"))
	// QUIRK: the script that Debian puts on PATH does not exec, so its Chromium would outlive this process.
	if shell, err := exec.LookPath("/usr/lib/chromium/chromium-headless-shell"); err == nil {
		options = append(options, chromedp.ExecPath(shell))
	}
	if os.Geteuid() == 0 {
		options = append(options, chromedp.NoSandbox)
	}
	allocator, stop := chromedp.NewExecAllocator(ctx, options...)
	chromium, _ = chromedp.NewContext(allocator) // it ends with its allocator
	if err := chromedp.Do(chromium); err != nil {
		return nil, stop, fmt.Errorf("start Chromium, which `test/install chromium` installs: %w", err)
	}
	return chromium, stop, nil
}

// browser is a window with its own cookies.
type browser struct{ ctx context.Context }

// signIn opens a window and signs in by choosing a password at link.
func signIn(chromium context.Context, link string) (b browser, closeBrowser func(), err error) {
	b.ctx, closeBrowser = chromedp.NewContext(chromium, chromedp.WithNewBrowserContext())
	if err := chromedp.Do(b.ctx, chromedp.EmulateViewport(views[0].width, views[0].height)); err != nil {
		return b, closeBrowser, err
	}
	if err := b.open(link); err != nil {
		return b, closeBrowser, err
	}
	ctx, cancel := context.WithTimeout(b.ctx, timeout)
	defer cancel()
	_, err = chromedp.Run(ctx, chromedp.Evaluate[bool](fmt.Sprintf(`{
		const form = document.querySelector("main form:has([name=again])");
		form.elements.password.value = form.elements.again.value = %q;
		form.elements.again.focus();
		true }`, rand.Text())))
	if err == nil {
		err = b.load(chromedp.KeyEvent("\r"))
	}
	return b, closeBrowser, err
}

func (b browser) open(address string) error { return b.load(chromedp.Navigate(address)) }

// choose selects a decision in the page's form.
func (b browser) choose(decision string) error {
	ctx, cancel := context.WithTimeout(b.ctx, timeout)
	defer cancel()
	script := fmt.Sprintf(`document.querySelector("[name=decision][value=%s]").checked = true`, decision)
	_, err := chromedp.Run(ctx, chromedp.Evaluate[bool](script))
	return err
}

// load runs an action that leads to another page, and waits for that page.
func (b browser) load(action chromedp.Action[chromedp.Void]) error {
	ctx, cancel := context.WithTimeout(b.ctx, timeout)
	defer cancel()
	response, err := chromedp.RunResponse(ctx, action)
	if err == nil && response.Status != http.StatusOK {
		err = fmt.Errorf("%s returned status %d", response.URL, response.Status)
	}
	return err
}

// save writes a screenshot of the page's first screen, or of its whole length.
func (b browser) save(file string, v view, whole bool) error {
	ctx, cancel := context.WithTimeout(b.ctx, timeout)
	defer cancel()
	if err := chromedp.Do(ctx, chromedp.EmulateViewport(v.width, v.height)); err != nil {
		return err
	}
	_, err := chromedp.Call(ctx, emulation.SetEmulatedMedia, emulation.SetEmulatedMediaParams{Features: []*emulation.MediaFeature{
		{Name: "prefers-color-scheme", Value: v.theme}, {Name: "prefers-reduced-motion", Value: "reduce"}}})
	if err != nil {
		return err
	}
	capture := chromedp.CaptureScreenshot()
	if whole {
		capture = chromedp.FullScreenshot(100)
	}
	png, err := chromedp.Run(ctx, capture)
	if err != nil {
		return err
	}
	return os.WriteFile(file, png, 0o644)
}
