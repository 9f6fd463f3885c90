package bucket

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"io"
	"net/http"
	"os"
	"strings"
	"sync"
	"time"

	"github.com/firndb/firn"
)

// transport ends a request during which no byte moves for some time. A limit on the whole
// request would be too short for a large object, or too long for a small one.
type transport struct {
	next  http.RoundTripper
	stall time.Duration
}

func newTransport(authorityFile string, stall time.Duration) (*transport, error) {
	next := &http.Transport{
		Proxy:               http.ProxyFromEnvironment,
		MaxIdleConnsPerHost: 64, // cold reads come in bursts
		IdleConnTimeout:     time.Minute,
		TLSHandshakeTimeout: stall,
		DisableCompression:  true,
		TLSClientConfig:     &tls.Config{MinVersion: tls.VersionTLS12},
	}
	if authorityFile != "" {
		pem, err := os.ReadFile(authorityFile)
		if err != nil {
			return nil, firn.Errorf(firn.ErrInvalid, "AWS_CA_BUNDLE: %v", err)
		}
		next.TLSClientConfig.RootCAs = x509.NewCertPool()
		if !next.TLSClientConfig.RootCAs.AppendCertsFromPEM(pem) {
			return nil, firn.Errorf(firn.ErrInvalid, "AWS_CA_BUNDLE: %s holds no certificate in PEM format", authorityFile)
		}
	}
	return &transport{next, stall}, nil
}

func (t *transport) RoundTrip(request *http.Request) (*http.Response, error) {
	ctx, cancel := context.WithCancelCause(request.Context())
	watchdog := time.AfterFunc(t.stall, func() { cancel(fmt.Errorf("the server made no progress for %v", t.stall)) })
	defer watchdog.Stop()
	request = request.WithContext(ctx)
	if request.Body != nil && request.Body != http.NoBody {
		body := &sentBody{ReadCloser: request.Body, watchdog: watchdog, stall: t.stall}
		defer body.end()
		request.Body = body
	}
	response, err := t.next.RoundTrip(request)
	if err != nil {
		cancel(nil)
		return nil, err
	}
	response.Body = &receivedBody{response.Body, watchdog, t.stall, cancel}
	// The library would take a web page, such as a provider's console, for an empty listing.
	isPage := response.ContentLength != 0 && strings.HasPrefix(response.Header.Get("Content-Type"), "text/html")
	if response.StatusCode == http.StatusOK && isPage {
		_ = response.Body.Close()
		return nil, errNotS3
	}
	return response, nil
}

// sentBody counts each read as progress. It also keeps net/http from reading on after an early
// answer, when the body belongs to the next attempt or to the caller again.
type sentBody struct {
	io.ReadCloser
	watchdog *time.Timer
	stall    time.Duration

	mu    sync.Mutex
	ended bool
}

func (b *sentBody) Read(p []byte) (int, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.ended {
		return 0, io.EOF
	}
	b.watchdog.Reset(b.stall)
	return b.ReadCloser.Read(p)
}

func (b *sentBody) end() {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.ended = true
}

// receivedBody is watched only during a read, because a slow reader is no stalled server.
type receivedBody struct {
	body     io.ReadCloser
	watchdog *time.Timer
	stall    time.Duration
	cancel   context.CancelCauseFunc
}

func (b *receivedBody) Read(p []byte) (int, error) {
	b.watchdog.Reset(b.stall)
	defer b.watchdog.Stop()
	return b.body.Read(p)
}

func (b *receivedBody) Close() error {
	defer b.cancel(nil)
	return b.body.Close()
}
