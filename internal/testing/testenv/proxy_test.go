package testenv

import (
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"testing"
)

// lateEOF delays the read with which a transport checks that a body has no extra bytes.
type lateEOF struct {
	io.ReadCloser
	unread int64
	resume <-chan struct{}
	result chan<- error
}

func (b *lateEOF) Read(p []byte) (int, error) {
	if b.unread > 0 {
		n, err := b.ReadCloser.Read(p)
		b.unread -= int64(n)
		return n, err
	}
	<-b.resume
	n, err := b.ReadCloser.Read(p)
	b.result <- err
	return n, err
}

func TestProxyReadsRequestAfterResponseBegins(t *testing.T) {
	began, lastRead := make(chan struct{}), make(chan error, 1)
	backend := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, _ = io.WriteString(w, "first half, ")
		w.(http.Flusher).Flush()
		if <-lastRead != io.EOF {
			<-r.Context().Done() // the proxy drops the connection
		}
		_, _ = io.WriteString(w, "second half")
	}))
	defer backend.Close()
	proxy := httptest.NewServer(BufferRequests(&httputil.ReverseProxy{Rewrite: func(r *httputil.ProxyRequest) {
		r.SetURL(&url.URL{Scheme: "http", Host: backend.Listener.Addr().String()})
		r.Out.Body = &lateEOF{r.Out.Body, r.Out.ContentLength, began, lastRead}
	}}))
	defer proxy.Close()

	response, err := proxy.Client().Post(proxy.URL, "text/plain", strings.NewReader("a form"))
	close(began)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	if page, err := io.ReadAll(response.Body); err != nil || string(page) != "first half, second half" {
		t.Errorf("got %q, %v; want both halves", page, err)
	}
}
