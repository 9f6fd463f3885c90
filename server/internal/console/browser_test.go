//go:build integration

package console_test

import (
	"html"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"regexp"
	"strings"
)

// browser keeps cookies and follows redirects. It does not know SameSite; ./browsertest tests that.
type browser struct {
	user
	jar *cookiejar.Jar
}

func newBrowser(u user) browser {
	jar, err := cookiejar.New(nil)
	u.must(nil, err)
	b := browser{u, jar}
	b.token, b.transport = "", roundTripper(func(r *http.Request) (*http.Response, error) {
		for _, c := range jar.Cookies(r.URL) {
			r.AddCookie(c)
		}
		response, err := u.transport.RoundTrip(r)
		if err == nil {
			jar.SetCookies(r.URL, response.Cookies())
		}
		return response, err
	})
	return b
}

type roundTripper func(*http.Request) (*http.Response, error)

func (f roundTripper) RoundTrip(r *http.Request) (*http.Response, error) { return f(r) }

// visit asks for an absolute address, and follows nothing.
func (b browser) visit(address string) reply {
	b.base = ""
	return b.get(address)
}

// step takes a redirect, or the header Refresh.
func (b browser) step(r reply) (_ reply, ok bool) {
	to := r.Header.Get("Location") + strings.TrimPrefix(r.Header.Get("Refresh"), "0; url=")
	if to == "" {
		return r, false
	}
	address, err := r.Request.URL.Parse(to)
	b.must(nil, err)
	return b.visit(address.String()), true
}

// settle returns the page at which the browser comes to rest.
func (b browser) settle(r reply) reply {
	b.Helper()
	for range 10 {
		var moved bool
		if r, moved = b.step(r); !moved {
			return r
		}
	}
	b.Fatalf("a loop, at %s", r.Request.URL)
	return r
}

func (b browser) open(address string) reply { return b.settle(b.get(address)) }

func (b browser) cookie(name string) string {
	for _, c := range b.jar.Cookies(b.baseURL()) {
		if c.Name == name {
			return c.Value
		}
	}
	return ""
}

// setCookie deletes a cookie if the value is empty.
func (b browser) setCookie(name, value string) {
	c := &http.Cookie{Name: name, Value: value}
	if value == "" {
		c.MaxAge = -1
	}
	b.jar.SetCookies(b.baseURL(), []*http.Cookie{c})
}

func (b browser) baseURL() *url.URL {
	base, err := url.Parse(b.base)
	b.must(nil, err)
	return base
}

// link returns the address of the first link whose text begins with a text.
func (r reply) link(text string) string {
	r.user.Helper()
	found := regexp.MustCompile(`href="([^"]*)"[^>]*>` + regexp.QuoteMeta(text)).FindStringSubmatch(r.html)
	if found == nil {
		r.user.Fatalf("%s has no link %q: %.1500s", r.Request.URL, text, r.text)
	}
	return html.UnescapeString(found[1])
}

func (r reply) hiddenFields() url.Values {
	form := url.Values{}
	for _, field := range regexp.MustCompile(`type="hidden" name="([^"]*)" value="([^"]*)"`).FindAllStringSubmatch(r.html, -1) {
		form.Add(field[1], html.UnescapeString(field[2]))
	}
	return form
}

func (r reply) isAt(address string) reply {
	r.user.Helper()
	return r.check(r.StatusCode == http.StatusOK && r.Request.URL.String() == address, address)
}
