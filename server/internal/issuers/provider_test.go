//go:build integration

package issuers

import (
	"encoding/json"
	"encoding/pem"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/internal/issuers/issuerstest"
)

const week = 7 * 24 * time.Hour

func TestRotation(t *testing.T) {
	t.Parallel()
	p := issuerstest.Start(t)
	s := trust(t, p.Entry(anybody))
	first := s.present(p.Token(week, nil))
	for range 3 { // a fetch that brings a key causes no pause
		p.Rotate()
		s.want(s.present(p.Token(week, nil)), 0, "u::ann")
	}
	newest := s.present(p.Token(week, nil))
	p.Withdraw()
	if err := s.step(); err != nil || p.Fetches.Load() != 4 {
		t.Fatalf("%v, after %d fetches; want 4", err, p.Fetches.Load())
	}
	s.want(first, 0, "u::ann")

	s.clock.Advance(refreshEvery)
	changes := s.changes.Load()
	if err := s.step(); err != nil || s.changes.Load() == changes {
		t.Errorf("%v; running calls were not told", err)
	}
	s.want(first, firn.ErrUnauthenticated, `no signing key "key-1"`)
	s.want(s.present(first.text), firn.ErrUnauthenticated, `no signing key "key-1"`)
	s.want(newest, 0, "u::ann")
}

func TestUnknownKeysDoNotFloodTheProvider(t *testing.T) {
	t.Parallel()
	p, forger := issuerstest.Start(t), issuerstest.Start(t)
	s := trust(t, p.Entry(anybody))
	s.present(p.Token(week, nil))
	earlier := claims{"iss": p.URL, "iat": time.Now().Unix() - 1}
	var callers sync.WaitGroup
	for range 20 {
		forger.Rotate()
		forged := forger.Token(week, earlier)
		callers.Go(func() { s.want(s.present(forged), firn.ErrUnauthenticated, "has no signing key") })
	}
	callers.Wait()
	s.want(s.present(forger.Token(week, earlier)), firn.ErrUnauthenticated, "has no signing key")
	if n := p.Fetches.Load(); n != 2 {
		t.Errorf("%d fetches, want 2", n)
	}

	// A real new key during the pause is not called wrong, which would end its clients.
	p.Rotate()
	s.clock.Advance(2 * time.Second)
	rotated := p.Token(week, claims{"iat": s.now().Unix()})
	s.want(s.present(rotated), firn.ErrUnavailable, "cannot be checked yet")
	s.want(s.present(p.Token(week, claims{"iat": nil})), firn.ErrUnavailable, "cannot be checked yet")
	s.clock.Advance(missPause)
	s.want(s.present(rotated), 0, "u::ann")
}

func TestUnreachableProvider(t *testing.T) {
	t.Parallel()
	p := issuerstest.Start(t)
	p.Down.Store(true)
	s, text := trust(t, p.Entry(anybody)), p.Token(week, nil)
	s.want(s.present(text), firn.ErrUnavailable, "cannot fetch the keys")
	if err := s.step(); err == nil || !strings.Contains(err.Error(), `503: "down"`) {
		t.Errorf("the task: %v", err)
	}
	p.Down.Store(false)
	s.clock.Advance(failurePause)
	token := s.present(text)
	s.want(token, 0, "u::ann")

	p.Down.Store(true)
	for _, c := range []struct {
		after time.Duration
		kind  firn.Kind
		want  string
	}{{keysValidFor - time.Hour, 0, "u::ann"}, {time.Hour, firn.ErrUnavailable, "cannot fetch the keys"}} {
		if s.clock.Advance(c.after); s.step() == nil {
			t.Error("the task does not fail")
		}
		s.want(token, c.kind, c.want)
	}
}

// TestUnavailableDoesNotStick has the token of an open connection, whose key is withdrawn.
func TestUnavailableDoesNotStick(t *testing.T) {
	t.Parallel()
	p := issuerstest.Start(t)
	s := trust(t, p.Entry(anybody))
	token := s.present(p.Token(week, nil))
	p.Rotate()
	p.Withdraw()
	for _, down := range []bool{false, true} {
		p.Down.Store(down)
		s.clock.Advance(refreshEvery)
		if err := s.step(); (err != nil) != down {
			t.Fatal(err)
		}
	}
	s.want(token, firn.ErrUnavailable, "cannot fetch the keys")
	p.Down.Store(false)
	if err := s.step(); err != nil {
		t.Fatal(err)
	}
	s.want(token, firn.ErrUnauthenticated, "has no signing key")
}

func authorityOf(t *testing.T, server *httptest.Server) (file string) {
	return issuerstest.File(t, string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw})))
}

func TestWhatIsFetched(t *testing.T) {
	t.Parallel()
	p, mux := issuerstest.Start(t), http.NewServeMux()
	secure := httptest.NewTLSServer(mux)
	defer secure.Close()
	for realm, keys := range map[string]string{"good": secure.URL + "/keys", "plain": p.URL + "/keys", "moved": secure.URL + "/moved", "endless": secure.URL + "/endless", "file": "/etc/keys"} {
		mux.HandleFunc("/"+realm+"/.well-known/openid-configuration", func(w http.ResponseWriter, _ *http.Request) {
			_, _ = fmt.Fprintf(w, `{"issuer":%q,"jwks_uri":%q}`, secure.URL+"/"+realm, keys)
		})
	}
	mux.HandleFunc("/keys", func(w http.ResponseWriter, _ *http.Request) { _ = json.NewEncoder(w).Encode(p.Keys()) })
	mux.HandleFunc("/endless", func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write(make([]byte, 2*fetchBytesMax)) })
	mux.Handle("/moved", http.RedirectHandler(p.URL+"/keys", http.StatusFound))
	trusted := fmt.Sprintf("ca: '%s',", authorityOf(t, secure))
	for _, c := range []struct{ realm, ca, want string }{
		{"good", trusted, "<nil>"},
		{"good", "", "certificate"},
		{"good/", trusted, "did not match"},
		{"plain", trusted, "is not HTTPS"},
		{"moved", trusted, "does not follow redirects"},
		{"endless", trusted, "too large"},
		{"file", trusted, "jwks_uri"},
	} {
		s := trust(t, fmt.Sprintf("- {issuer: '%s/%s', audience: firn, %s users: %s}", secure.URL, c.realm, c.ca, anybody))
		if got := fmt.Sprint(s.step()); !strings.Contains(got, c.want) {
			t.Errorf("%s: %s, want %s", c.realm, got, c.want)
		}
	}
	if p.Fetches.Load() > 0 {
		t.Error("keys were fetched without TLS")
	}
}

func TestTokenFile(t *testing.T) {
	t.Parallel()
	p, elsewhere := issuerstest.Start(t), issuerstest.Start(t)
	serve := func(at *issuerstest.Provider, path string, body any) {
		at.Mux.HandleFunc(path, func(w http.ResponseWriter, r *http.Request) {
			if r.Header.Get("Authorization") != "Bearer new" {
				w.WriteHeader(http.StatusForbidden)
			}
			_ = json.NewEncoder(w).Encode(body)
		})
	}
	serve(p, "/private", claims{"issuer": "pods", "jwks_uri": elsewhere.URL + "/private", "authorization_endpoint": "urn:kubernetes:programmatic_authorization"})
	serve(elsewhere, "/private", p.Keys())
	wantFetch := func(s *trusting, want string) {
		t.Helper()
		if got := fmt.Sprint(s.step()); !strings.Contains(got, want) {
			t.Errorf("%s, want %s", got, want)
		}
	}
	token := issuerstest.File(t, "old\n")
	file := fmt.Sprintf("- issuer: pods\n  audience: firn\n  users: %s\n  discovery: %s/private\n", anybody, p.URL)
	wantFetch(trust(t, file), "set token-file")
	file += "  token-file: " + token
	s := trust(t, file)
	wantFetch(s, "is valid there")
	if err := os.WriteFile(token, []byte("new\r\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	wantFetch(s, "set keys to this URL")
	wantFetch(trust(t, file+"\n  keys: "+elsewhere.URL+"/private"), "<nil>")
}
