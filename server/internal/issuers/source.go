package issuers

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/coreos/go-oidc/v3/oidc"
	"golang.org/x/oauth2"
)

// source says where an issuer's keys and endpoints come from.
type source struct {
	name        string // as in the claim iss, or a template
	keys        string // a URL or a file; "": discovery names them
	authorities string // PEM; "": those of the system
	tokenFile   string // with a bearer token for the fetches; "": none

	discovery      string // the URL of the discovery document; "": it is not needed
	discoveredName string // the issuer that the document must name
}

const (
	fetchTime     = 10 * time.Second
	fetchBytesMax = 1 << 20
)

func (s *source) hasSameKeysAs(other *source) bool {
	return s.keys == other.keys && (s.keys != "" || s.discovery == other.discovery)
}

// fetched is what a provider has published. A part that could not be fetched is nil.
type fetched struct {
	keySet
	endpoint *oauth2.Endpoint
}

// fetch returns as much as it can, also with an error.
func (s *source) fetch(ctx context.Context, client *http.Client) (got fetched, err error) {
	keys := s.keys
	if s.discovery != "" {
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
		got.keySet, keysErr = s.fetchKeys(ctx, client, keys)
	} else {
		got.keySet, keysErr = readKeys(keys)
	}
	return got, errors.Join(err, keysErr)
}

// discover does not use oidc.NewProvider, which looks for the document only under the issuer's name.
func (s *source) discover(ctx context.Context, client *http.Client) (_ *oauth2.Endpoint, keys string, _ error) {
	text, err := s.get(ctx, client, s.discovery)
	if err != nil {
		return nil, "", fmt.Errorf("discovery: %w", err)
	}
	var document oidc.ProviderConfig
	switch {
	case json.Unmarshal(text, &document) != nil:
		return nil, "", fmt.Errorf("discovery: %s is not a discovery document in JSON; check issuer and discovery in the issuers file", s.discovery)
	case document.IssuerURL != s.discoveredName:
		return nil, "", fmt.Errorf("discovery: the provider's name %.200q did not match %q; set issuer to the provider's name in the issuers file", document.IssuerURL, s.discoveredName)
	case !isURL(document.JWKSURL):
		return nil, "", fmt.Errorf("discovery: jwks_uri is %.100q; set keys in the issuers file", document.JWKSURL)
	}
	endpoint := &oauth2.Endpoint{}
	if document.TokenURL != "" { // Amazon EKS has none, and a URN as its authorization_endpoint
		endpoint.AuthURL, endpoint.TokenURL = document.AuthURL, document.TokenURL
	}
	for _, address := range []string{document.JWKSURL, endpoint.AuthURL, endpoint.TokenURL} {
		if err := s.checkDiscovered(address); address != "" && err != nil {
			return nil, "", fmt.Errorf("discovery: %w", err)
		}
	}
	return endpoint, document.JWKSURL, nil
}

// checkDiscovered keeps a provider elsewhere from sending this node to plain HTTP on its own machine.
func (s *source) checkDiscovered(address string) error {
	if strings.HasPrefix(s.discovery, "https://") && !strings.HasPrefix(address, "https://") {
		return fmt.Errorf("%.100q is not HTTPS, though the issuer is; check the provider's settings for its proxy", address)
	}
	return checkURL(address)
}

func (s *source) fetchKeys(ctx context.Context, client *http.Client, address string) (keySet, error) {
	text, err := s.get(ctx, client, address)
	if err != nil {
		return keySet{}, err
	}
	return parseKeys(address, text)
}

func (s *source) get(ctx context.Context, client *http.Client, address string) ([]byte, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, address, nil)
	if err != nil {
		return nil, err
	}
	remedy := "if it needs credentials, as Kubernetes does, set token-file in the issuers file, or set keys to a file"
	if s.tokenFile != "" && s.namesOriginOf(request.URL) {
		token, err := readSecret(s.tokenFile, "token-file") // Kubernetes replaces it about every hour
		if err != nil {
			return nil, err
		}
		request.Header.Set("Authorization", "Bearer "+token)
		remedy = "check that the token in token-file is valid there, and may read it"
	} else if s.tokenFile != "" {
		remedy = "the token in token-file is sent only to hosts that the issuers file names, so set keys to this URL"
	}
	answer, err := client.Do(request)
	if err != nil {
		return nil, err
	}
	defer answer.Body.Close()
	text, err := io.ReadAll(answer.Body)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", address, err)
	}
	if answer.StatusCode == http.StatusOK {
		return text, nil
	}
	failure := fmt.Sprintf("%s responded with status %d", address, answer.StatusCode)
	if len(text) > 0 && s.tokenFile == "" { // it could quote the token
		failure += fmt.Sprintf(": %.300q", strings.Join(strings.Fields(string(text)), " "))
	}
	if answer.StatusCode == http.StatusUnauthorized || answer.StatusCode == http.StatusForbidden {
		failure += "; " + remedy
	}
	return nil, errors.New(failure)
}

// namesOriginOf reports whether the file names a URL's server. Discovery may point to any other,
// such as a public bucket with the keys.
func (s *source) namesOriginOf(u *url.URL) bool {
	return slices.ContainsFunc([]string{s.discovery, s.keys}, func(address string) bool {
		named, err := url.Parse(address)
		return err == nil && named.Scheme == u.Scheme && named.Host == u.Host
	})
}

func isURL(text string) bool { return strings.Contains(text, "://") }

// checkURL refuses an address at which somebody on the network could answer for the provider.
func checkURL(address string) error {
	u, err := url.Parse(address)
	if err != nil || u.Host == "" || u.User != nil || u.Scheme != "https" && u.Scheme != "http" {
		return fmt.Errorf("%.100q is not a valid URL; use one like https://login.example/realms/shop", address)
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
			return errors.New("the provider redirects to this address, but Firn does not follow redirects")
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
