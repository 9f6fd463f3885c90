//go:build integration

package issuers_test

import (
	"errors"
	"log/slog"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/go-jose/go-jose/v4"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/internal/issuers"
	"github.com/firndb/firn/server/internal/issuers/issuerstest"
)

const loginConsole = "https://firn.example/console/"

// loginFixture is a node's issuers, which have not contacted their provider yet.
type loginFixture struct {
	*testing.T
	issuers  *issuers.Issuers
	provider *issuerstest.Provider
	login    *issuerstest.Login
}

// newLoginFixture writes secretFile beside the issuers file, as "secret".
func newLoginFixture(t *testing.T, secret, secretFile string, keys ...string) loginFixture {
	f := loginFixture{T: t, provider: issuerstest.Start(t)}
	f.login = f.provider.ServeLogin(loginConsole, secret)
	path := issuerstest.File(t, f.provider.Entry("[{user: staff}]")+f.login.Entry(keys...))
	f.must(os.WriteFile(filepath.Join(filepath.Dir(path), "secret"), []byte(secretFile), 0o600))
	f.issuers = issuers.New(t.Context(), path, time.Now, slog.New(slog.DiscardHandler), func() {})
	f.must(f.issuers.Reload())
	return f
}

func (f loginFixture) must(err error) {
	f.Helper()
	if err != nil {
		f.Fatal(err)
	}
}

// begin returns the query of the callback.
func (f loginFixture) begin() (issuers.Attempt, url.Values) {
	f.Helper()
	a, address, err := f.issuers.BeginLogin(f.Context(), f.provider.URL, false)
	f.must(err)
	r, err := http.NewRequestWithContext(f.Context(), http.MethodGet, address, nil)
	f.must(err)
	answer, err := http.DefaultTransport.RoundTrip(r)
	f.must(err)
	defer answer.Body.Close()
	callback, err := answer.Location()
	f.must(err)
	return a, callback.Query()
}

func (f loginFixture) wantToken() {
	f.Helper()
	a, callback := f.begin()
	_, err := f.issuers.FinishLogin(f.Context(), a, callback)
	f.must(err)
}

func (f loginFixture) wantRefusal(a issuers.Attempt, callback url.Values, cause string) {
	f.Helper()
	token, err := f.issuers.FinishLogin(f.Context(), a, callback)
	if token != "" || err == nil || !strings.Contains(err.Error(), cause) {
		f.Fatalf("got the error %v; want %s", err, cause)
	}
	for _, secret := range []string{"eyJ", "code-", "hush", a.Verifier} {
		if strings.Contains(err.Error(), secret) {
			f.Errorf("the error has %s: %v", secret, err)
		}
	}
}

func TestLoginRefusals(t *testing.T) {
	f := newLoginFixture(t, "", "")
	type claims = issuerstest.Claims
	idToken := func(text string) map[string]any { return map[string]any{"id_token": text} }
	id := claims{"iss": f.provider.URL, "aud": issuerstest.Client, "exp": time.Now().Add(time.Hour).Unix()}
	for cause, outcome := range map[string]issuerstest.Outcome{
		"belongs to another sign-in":    {Callback: url.Values{"state": {"other"}}},
		"response came from the issuer": {Callback: url.Values{"iss": {"https://other.invalid"}}},
		`"access_denied"`:               {Callback: url.Values{"error": {"access_denied"}}},
		"has no code":                   {Callback: url.Values{"code": nil}},
		"invalid_grant":                 {Callback: url.Values{"code": {"code-other"}}},
		"nonce differs":                 {ID: claims{"nonce": nil}},
		"expected audience":             {ID: claims{"aud": "other"}},
		"different provider":            {ID: claims{"iss": "https://other.invalid"}},
		"expired":                       {ID: claims{"exp": time.Now().Add(-time.Minute).Unix()}},
		"no ID token":                   {Tokens: idToken("")},
		"malformed":                     {Tokens: idToken("hush.hush.hush")},
		`algorithm is "HS256"`:          {Tokens: idToken(issuerstest.Sign(jose.HS256, make([]byte, 32), id))},
		"signature is invalid":          {Tokens: idToken(issuerstest.Start(t).Token(time.Hour, id))},
		"opaque":                        {Tokens: map[string]any{"access_token": "hush"}},
		"missing access_token":          {Tokens: map[string]any{"access_token": ""}},
	} {
		f.login.Set(outcome)
		a, callback := f.begin()
		f.wantRefusal(a, callback, cause)
	}

	f.login.Set(issuerstest.Outcome{})
	a, callback := f.begin()
	a.Verifier = strings.Repeat("v", 43)
	f.wantRefusal(a, callback, "wrong verifier")
}

func TestLoginWithRotatedKeyAndNoIss(t *testing.T) {
	f := newLoginFixture(t, "", "")
	f.wantToken()
	f.provider.Rotate()
	f.login.Set(issuerstest.Outcome{Callback: url.Values{"iss": nil}})
	f.wantToken()
}

func TestLoginWithSecret(t *testing.T) {
	newLoginFixture(t, "hush", "\uFEFFhush\r\n", "secret-file: secret").wantToken()

	f := newLoginFixture(t, "hush", "hush+old", "secret-file: secret")
	a, callback := f.begin()
	f.wantRefusal(a, callback, "invalid_client")
}

func TestLoginWhileProviderIsDown(t *testing.T) {
	f := newLoginFixture(t, "", "")
	f.provider.Down.Store(true)
	if _, _, err := f.issuers.BeginLogin(t.Context(), f.provider.URL, false); !errors.Is(err, firn.ErrUnavailable) {
		t.Errorf("got %v; want unavailable", err)
	}
}

func TestLoginParameters(t *testing.T) {
	const resource = "https://firn.example/?a&b"
	f := newLoginFixture(t, "", "", `parameters: {audience: firn, max_age: 600, resource: "`+resource+`"}`)
	_, address, err := f.issuers.BeginLogin(t.Context(), f.provider.URL, false)
	f.must(err)
	u, err := url.Parse(address)
	f.must(err)
	if q := u.Query(); q.Get("audience") != "firn" || q.Get("max_age") != "600" || q.Get("resource") != resource {
		t.Errorf("%s lacks a parameter", address)
	}
	f.wantToken() // the provider wants the resource again
}

func TestLoginSettings(t *testing.T) {
	f := newLoginFixture(t, "", "", "scopes: [groups, openid]")
	want := issuers.Login{Issuer: f.provider.URL, Name: strings.TrimPrefix(f.provider.URL, "http://"), Console: loginConsole}
	if got := f.issuers.Logins(); len(got) != 1 || got[0] != want {
		t.Errorf("got %v, want %v", got, want)
	}
	if _, address, err := f.issuers.BeginLogin(t.Context(), f.provider.URL, false); !strings.Contains(address, "&scope=openid+groups&") {
		t.Errorf("got %s, %v; want both scopes once", address, err)
	}

	for key, fault := range map[string]string{
		"secret: hush": `unknown key "secret"`, "secret-file: hush": "cannot be read", "secret-file: issuers.yaml": "one line", "scopes: a b": "is not a valid scope",
		"parameters: {state: a}": "Firn sets", "parameters: {prompt: none}": "Firn sets", "parameters: {client_secret: hush}": "Firn sets",
		"parameters: [a]": "parameters", "parameters: {audience: [a, b]}": "audience", `parameters: {"a b": c}`: "is not a valid parameter name",
	} {
		_, err := issuers.Check(issuerstest.File(t, f.provider.Entry("[{user: staff}]")+f.login.Entry(key)))
		if err == nil || !strings.Contains(err.Error(), fault) || strings.Contains(err.Error(), "hush") {
			t.Errorf("%s: got %v; want %s, and no secret", key, err, fault)
		}
	}
}
