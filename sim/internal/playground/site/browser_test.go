//go:build ci

package site

import (
	"compress/gzip"
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
)

var (
	browser = flag.Bool("browser", false, "build the site, and test it in Chromium and Node")
	measure = flag.Bool("measure", false, "build the site, and print how fast it answers")
)

// patience ends a test that waits for something that never comes. The longest test
// takes three minutes on idle cores, and a push runs it beside the examples.
const patience = 25 * time.Minute

var build = sync.OnceValues(func() (Files, error) { return Build(context.Background(), gzip.BestCompression) })

func built(t *testing.T) Files {
	t.Helper()
	if !*browser && !*measure {
		t.Skip("make test-playground runs this test")
	}
	files, err := build()
	must(t, err)
	return files
}

// publish serves the site below a path, as a plain web server does.
func publish(t *testing.T) (dir, url string) {
	dir = t.TempDir()
	must(t, built(t).Write(dir))
	server := httptest.NewServer(http.StripPrefix("/play", http.FileServer(http.Dir(dir))))
	t.Cleanup(server.Close)
	return dir, server.URL + "/play/"
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func literal(v any) string {
	text, _ := json.Marshal(v)
	return string(text)
}

type tab struct {
	*testing.T
	ctx context.Context
}

// visit opens a page with a fresh profile. Any console message fails the test, such as that
// of a request to another host, which the page's policy forbids.
func visit(t *testing.T, url string, width int64) tab {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	t.Cleanup(cancel)
	ctx, cancel = chromedp.NewExecAllocator(ctx, append(chromedp.DefaultExecAllocatorOptions[:],
		chromedp.ExecPath(testneeds.Browser(t)),
		chromedp.Flag("no-sandbox", os.Getuid() == 0), chromedp.WSURLReadTimeout(patience), chromedp.DisableGPU,
		chromedp.Flag("disable-component-update", true), chromedp.Flag("disable-background-networking", true),
		chromedp.Flag("host-resolver-rules", "MAP * ~NOTFOUND, EXCLUDE 127.0.0.1"),
	)...)
	t.Cleanup(cancel)
	ctx, cancel = chromedp.NewContext(ctx)
	t.Cleanup(cancel)
	p, console := tab{t, ctx}, chromedp.Console(ctx)
	must(t, chromedp.Do(ctx, chromedp.EmulateViewport(width, 900), chromedp.Navigate(url)))
	t.Cleanup(func() {
		p.eval("console.log('end')")
		for m, err := range console {
			if must(t, err); m.Text == "end" {
				return
			}
			t.Errorf("the page says: %s", m)
		}
	})
	return p
}

// eval returns the value of an expression as text. In it, $ finds an element.
func (p tab) eval(format string, args ...any) string {
	p.Helper()
	value, err := chromedp.Run(p.ctx, chromedp.Evaluate[string]("(($) => String(("+fmt.Sprintf(format, args...)+")))((s) => document.querySelector(s))"))
	must(p.T, err)
	return value
}

func (p tab) until(format string, args ...any) {
	p.Helper()
	for p.eval("Boolean("+format+")", args...) != "true" {
		time.Sleep(50 * time.Millisecond)
	}
}

func (p tab) text(selector string) string {
	p.Helper()
	return p.eval("$(%q).textContent", selector)
}

func (p tab) click(selector string) {
	p.Helper()
	p.until("$(%q)?.checkVisibility()", selector)
	p.eval("$(%q).click()", selector)
}

// set changes a select or a slider.
func (p tab) set(selector, value string) {
	p.Helper()
	p.eval("$(%[1]q).value = %[2]q, ['input', 'change'].map((e) => $(%[1]q).dispatchEvent(new Event(e)))", selector, value)
}

// typeLock replaces the lock, key by key.
func (p tab) typeLock(text string) {
	p.Helper()
	p.eval("$('#lock').focus(), $('#lock').select(), document.execCommand('delete')")
	for i, line := range strings.Split(text, "\n") {
		if i > 0 {
			p.eval("$('#lock').dispatchEvent(new KeyboardEvent('keydown', {key: 'Enter'}))")
		}
		must(p.T, chromedp.Do(p.ctx, chromedp.KeyEvent(line)))
	}
}

// copied returns what a button puts on the clipboard.
func (p tab) copied(selector string) string {
	p.Helper()
	p.eval("navigator.clipboard.writeText = (text) => window.clip = text")
	p.click(selector)
	return p.eval("clip")
}

// expect waits for the run to end, and checks that an element contains a text.
func (p tab) expect(selector, want string) {
	p.Helper()
	p.until("/done|failed/.test($('#result').dataset.state)")
	if got := p.text(selector); !strings.Contains(got, want) {
		p.Fatalf("%s says %q, want %q; the result is %s", selector, got, want, p.text(".headline"))
	}
}
