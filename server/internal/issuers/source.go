package issuers

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/coreos/go-oidc/v3/oidc"
	"github.com/go-jose/go-jose/v4"
	"golang.org/x/oauth2"
)

// source says where an issuer's keys and endpoints come from.
type source struct {
	name        string // as in the claim iss
	keys        string // a URL or a file; "": discovery names them
	authorities string // PEM; "": those of the system
	discovers   bool
}

const (
	fetchTime     = 10 * time.Second
	fetchBytesMax = 1 << 20
)

// fetched is what a provider has published. A part that could not be fetched is nil.
type fetched struct {
	keys     []jose.JSONWebKey
	endpoint *oauth2.Endpoint
}

// fetch returns as much as it can, also with an error.
func (s *source) fetch(ctx context.Context, client *http.Client) (got fetched, err error) {
	keys := s.keys
	if s.discovers {
		var found string
		if got.endpoint, found, err = s.discover(ctx, client); keys == "" {
			keys = found
		}
	}
	if keys == "" {
		return got, err
	}
	var keysErr error
	if isURL(keys) {
		got.keys, keysErr = fetchKeys(ctx, client, keys)
	} else {
		got.keys, keysErr = readKeys(keys)
	}
	return got, errors.Join(err, keysErr)
}

func (s *source) discover(ctx context.Context, client *http.Client) (_ *oauth2.Endpoint, keys string, _ error) {
	var document struct {
		Keys string `json:"jwks_uri"`
	}
	p, err := oidc.NewProvider(oidc.ClientContext(ctx, client), s.name)
	if err == nil {
		err = p.Claims(&document)
	}
	if err != nil {
		return nil, "", fmt.Errorf("discovery: %.300s", strings.Join(strings.Fields(err.Error()), " ")) // it may quote a page
	}
	if !isURL(document.Keys) {
		return nil, "", fmt.Errorf("discovery: jwks_uri is %.100q; give keys in the issuers file", document.Keys)
	}
	endpoint := p.Endpoint()
	for _, address := range []string{document.Keys, endpoint.AuthURL, endpoint.TokenURL} {
		if err := s.checkDiscovered(address); address != "" && err != nil {
			return nil, "", fmt.Errorf("discovery: %w", err)
		}
	}
	return &endpoint, document.Keys, nil
}

// checkDiscovered keeps a provider elsewhere from sending this node to plain HTTP on its own machine.
func (s *source) checkDiscovered(address string) error {
	if strings.HasPrefix(s.name, "https://") && !strings.HasPrefix(address, "https://") {
		return fmt.Errorf("%.100q is not HTTPS, though the issuer is; check the provider's settings for its proxy", address)
	}
	return checkURL(address)
}

func fetchKeys(ctx context.Context, client *http.Client, address string) ([]jose.JSONWebKey, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, address, nil)
	if err != nil {
		return nil, err
	}
	answer, err := client.Do(request)
	if err != nil {
		return nil, err
	}
	defer answer.Body.Close()
	if answer.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("%s was answered with status %d", address, answer.StatusCode)
	}
	text, err := io.ReadAll(answer.Body)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", address, err)
	}
	return parseKeys(address, text)
}

func isURL(text string) bool { return strings.Contains(text, "://") }

// checkURL refuses an address at which somebody on the network could answer for the provider.
func checkURL(address string) error {
	u, err := url.Parse(address)
	if err != nil || u.Host == "" || u.User != nil || u.Scheme != "https" && u.Scheme != "http" {
		return fmt.Errorf("%.100q is no address like https://login.example/realms/shop", address)
	}
	if host := u.Hostname(); u.Scheme == "http" && host != "localhost" && !net.ParseIP(host).IsLoopback() {
		return fmt.Errorf("%.100q is plain HTTP, which is allowed only on loopback; use https://", address)
	}
	return nil
}

// newClient returns a client that follows no redirect, and reads no endless answer.
func (s *source) newClient() *http.Client {
	transport := &http.Transport{Proxy: http.ProxyFromEnvironment, DisableKeepAlives: true, TLSClientConfig: &tls.Config{MinVersion: tls.VersionTLS12}}
	if s.authorities != "" {
		transport.TLSClientConfig.RootCAs = x509.NewCertPool()
		transport.TLSClientConfig.RootCAs.AppendCertsFromPEM([]byte(s.authorities))
	}
	return &http.Client{
		Transport: boundedTransport{transport}, Timeout: fetchTime,
		CheckRedirect: func(*http.Request, []*http.Request) error {
			return errors.New("the provider redirects to this address, and Firn follows no redirect")
		},
	}
}

type boundedTransport struct{ http.RoundTripper }

func (t boundedTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	answer, err := t.RoundTripper.RoundTrip(r)
	if err == nil {
		answer.Body = http.MaxBytesReader(nil, answer.Body, fetchBytesMax)
	}
	return answer, err
}
