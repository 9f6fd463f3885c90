//go:build integration

package issuers

import (
	"crypto/sha256"
	"errors"
	"log/slog"
	"net/http/httptest"
	"os"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/internal/issuers/issuerstest"
)

type claims = issuerstest.Claims

// trusting is a node's issuers, with a clock that the test can advance.
type trusting struct {
	*Issuers
	t       *testing.T
	clock   issuerstest.Clock
	changes atomic.Int64
	logged  strings.Builder
}

func trust(t *testing.T, file string) *trusting {
	t.Helper()
	s := &trusting{t: t}
	s.Issuers = New(t.Context(), issuerstest.File(t, file), s.clock.Now, slog.New(slog.NewTextHandler(&s.logged, nil)), func() { s.changes.Add(1) })
	if err := s.Reload(); err != nil {
		t.Fatal(err)
	}
	return s
}

// present waits for a slow provider, as a client's retries do.
func (s *trusting) present(text string) *Token {
	verify := func() *Token { return s.Verify(s.t.Context(), sha256.Sum256([]byte(text)), text) }
	token := verify()
	for _, is := range s.file.Load().all {
		is.provider.mu.Lock()
		fetching := is.provider.fetching
		is.provider.mu.Unlock()
		if fetching != nil {
			<-fetching
			token = verify()
		}
	}
	return token
}

// want checks a token's actor, or with a kind, a part of the reason why it has none.
func (s *trusting) want(token *Token, kind firn.Kind, text string) {
	s.t.Helper()
	actor, err := token.Check(s.now())
	switch {
	case kind == 0 && (err != nil || actor.String() != text):
		s.t.Errorf("got %v (%v), want %s", actor, err, text)
	case kind != 0 && (!errors.Is(err, kind) || !strings.Contains(err.Error(), text)):
		s.t.Errorf("got %v (%v), want %v with %s", actor, err, kind, text)
	}
	for part := range strings.SplitSeq(token.text, ".") {
		if err != nil && len(part) > 10 && strings.Contains(err.Error(), part) {
			s.t.Errorf("the error quotes the token: %v", err)
		}
	}
}

func (s *trusting) step() error {
	_, err := s.Task().Step(s.t.Context())
	return err
}

func (s *trusting) rewrite(file string) error {
	if err := os.WriteFile(s.path, []byte(file), 0o600); err != nil {
		s.t.Fatal(err)
	}
	return s.Reload()
}

const anybody = "[{user: u}]"

func TestReload(t *testing.T) {
	t.Parallel()
	p := issuerstest.Start(t)
	s := trust(t, p.Entry(anybody))
	token, digest := s.present(p.Token(time.Hour, nil)), s.Digest()
	secure := httptest.NewTLSServer(nil)
	secure.Close()
	authority := authorityOf(t, secure)
	p.Down.Store(true) // known keys outlast a reload

	if err := s.rewrite("- issuer: [\n"); err == nil || s.Digest() != digest {
		t.Errorf("a broken file: %v, digest %s", err, s.Digest())
	}
	s.want(token, 0, "u::ann")
	for _, c := range []struct {
		file       string
		sameDigest bool
		kind       firn.Kind
		want       string
	}{
		{"# a comment\n" + p.Entry("[{user: 'u'}]"), true, 0, "u::ann"},
		{p.Entry(anybody) + "  console: {client: c, url: 'https://firn.example/console/'}\n  ca: " + authority + "\n", true, 0, "u::ann"},
		{p.Entry("[{user: other}]"), false, 0, "other::ann"},
		{p.Entry("[{user: u, when: {/groups: dba}}]"), false, firn.ErrUnauthenticated, "no entry of users"},
		{strings.Replace(p.Entry(anybody), "audience: firn", "audience: new", 1), false, firn.ErrUnauthenticated, "audience"},
		{p.Entry(anybody) + "  bound-tokens: refuse", false, 0, "u::ann"},
		{p.Entry(anybody) + "  audience-claim: /client_id", false, firn.ErrUnauthenticated, "audience claim /client_id is missing"},
		{p.Entry(anybody) + "  required-claims: /groups", false, firn.ErrUnauthenticated, "requires"},
		{"[]", false, firn.ErrUnauthenticated, "issuer"},
	} {
		changes := s.changes.Load()
		if err := s.rewrite(c.file); err != nil || s.changes.Load() == changes || (s.Digest() == digest) != c.sameDigest {
			t.Errorf("%s: %v, %d changes after %d, digest %s after %s", c.file, err, s.changes.Load(), changes, s.Digest(), digest)
		}
		s.want(token, c.kind, c.want)
	}
}

func TestCacheIsBounded(t *testing.T) {
	t.Parallel()
	var c cache
	token := &Token{text: strings.Repeat("x", TokenBytesMax)}
	for i := range 5000 {
		hash := [sha256.Size]byte{byte(i), byte(i >> 8)}
		if c.add(hash, token); c.get(hash) != token {
			t.Fatalf("token %d is not kept", i)
		}
	}
	if kept := (len(c.newer) + len(c.older)) * TokenBytesMax; kept > 2*cacheHalfBytes+2*TokenBytesMax {
		t.Errorf("it keeps %d bytes", kept)
	}
}

func TestAllowsEmail(t *testing.T) {
	t.Parallel()
	s := trust(t, issuerstest.Start(t).Entry("[{when: {/a: 1}, user: mixed}, {when: {/a: 2}, user: mixed, allow-email: true}, {user: staff, allow-email: true}]"))
	for user, want := range map[string]bool{"staff": true, "mixed": false, "other": false} {
		if s.AllowsEmail(user) != want {
			t.Errorf("%s: want %v", user, want)
		}
	}
}
