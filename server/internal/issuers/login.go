package issuers

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/coreos/go-oidc/v3/oidc"
	"golang.org/x/oauth2"

	"github.com/firndb/firn"
)

// Login is a provider through which people sign in to the console, by the authorization code flow.
type Login struct {
	Issuer  string
	Name    string // for people
	Console string // the console's address as the provider knows it, with a final slash
}

// Attempt is what the browser keeps while it visits the provider, so that any node can finish the
// sign-in. Verifier is a secret.
type Attempt struct{ Issuer, State, Nonce, Verifier string }

// Logins returns the issuers that have a client for the console.
func (s *Issuers) Logins() (all []Login) {
	for _, is := range s.file.Load().all {
		if is.console == nil {
			continue
		}
		all = append(all, Login{Issuer: is.name, Name: cmp.Or(is.console.name, hostOf(is.name)), Console: is.console.url})
	}
	return all
}

// BeginLogin returns a new attempt, and the provider's address to which the browser goes with it. With
// asksForAccount, the provider shows its form even if it has a session.
func (s *Issuers) BeginLogin(ctx context.Context, issuer string, asksForAccount bool) (_ Attempt, address string, _ error) {
	is, client, err := s.loginClient(ctx, issuer)
	if err != nil {
		return Attempt{}, "", err
	}
	a := Attempt{Issuer: issuer, State: rand.Text(), Nonce: rand.Text(), Verifier: oauth2.GenerateVerifier()}
	options := []oauth2.AuthCodeOption{oidc.Nonce(a.Nonce), oauth2.S256ChallengeOption(a.Verifier)}
	for name, value := range is.console.parameters {
		options = append(options, oauth2.SetAuthURLParam(name, value))
	}
	if asksForAccount {
		options = append(options, oauth2.SetAuthURLParam("prompt", cmp.Or(is.profile().prompt, "login")))
	}
	return a, client.AuthCodeURL(a.State, options...), nil
}

// FinishLogin exchanges the query of the provider's callback for the token that the console keeps.
// The caller has it verified like any other. Errors can be shown to the visitor: they have no token,
// code or secret.
func (s *Issuers) FinishLogin(ctx context.Context, a Attempt, callback url.Values) (string, error) {
	if err := a.checkCallback(callback); err != nil {
		return "", err
	}
	is, client, err := s.loginClient(ctx, a.Issuer)
	if err != nil {
		return "", err
	}
	code := callback.Get("code")
	options := []oauth2.AuthCodeOption{oauth2.VerifierOption(a.Verifier)}
	if resource, ok := is.console.parameters["resource"]; ok { // RFC 8707, section 2.2
		options = append(options, oauth2.SetAuthURLParam("resource", resource))
	}
	tokens, err := client.Exchange(oidc.ClientContext(ctx, is.provider.client), code, options...)
	if err != nil {
		return "", explainExchange(err, code, a.Verifier, is.console.secret)
	}
	idToken, _ := tokens.Extra("id_token").(string)
	if err := is.verifyIDToken(ctx, idToken, a.Nonce); err != nil {
		return "", err
	}
	if is.console.keepsIDToken {
		return idToken, nil
	}
	if !IsJWT(tokens.AccessToken) {
		return "", refusal("the provider's access token is opaque, and Firn can only verify a JWT; have the provider issue JWTs for the audience %q to the client %s, or set token: id under console in the issuers file", is.audiences[0], is.console.id)
	}
	return tokens.AccessToken, nil
}

// HasExpired reports whether a JWT says that it has expired. It verifies nothing, and only serves to
// explain a refusal.
func HasExpired(token string, now time.Time) bool {
	p, err := parse(token, now)
	return err == nil && !now.Before(p.claims.Expiry.Time())
}

func (a Attempt) checkCallback(callback url.Values) error {
	switch {
	case a.State == "" || callback.Get("state") != a.State:
		return refusal("the provider's response belongs to another sign-in")
	case callback.Has("iss") && callback.Get("iss") != a.Issuer && !nameMatches(a.Issuer, callback.Get("iss")): // RFC 9207
		return refusal("the response came from the issuer %.200q, but the sign-in began at %.200q", callback.Get("iss"), a.Issuer)
	case callback.Has("error"):
		return refusal("the provider refused the sign-in: %.300q", errorText(callback.Get("error"), callback.Get("error_description")))
	case callback.Get("code") == "":
		return refusal("the provider's response has no code; allow the authorization code flow for the console's client")
	}
	return nil
}

func errorText(code, description string) string {
	return strings.TrimSuffix(code+": "+description, ": ")
}

func (s *Issuers) loginClient(ctx context.Context, name string) (*issuer, *oauth2.Config, error) {
	is := s.file.Load().find(name)
	if is == nil || is.console == nil {
		return nil, nil, refusal("this node's issuers file has no console entry for that provider; use the same file on all nodes")
	}
	endpoint, err := is.provider.loginEndpoint(ctx)
	if err != nil {
		return nil, nil, err
	}
	c := is.console
	if c.secret == "" { // otherwise the library would first try an empty password
		endpoint.AuthStyle = oauth2.AuthStyleInParams
	}
	return is, &oauth2.Config{ClientID: c.id, ClientSecret: c.secret, Endpoint: endpoint, RedirectURL: c.url + "callback", Scopes: c.scopes}, nil
}

func (p *provider) loginEndpoint(ctx context.Context) (oauth2.Endpoint, error) {
	known := func() *oauth2.Endpoint {
		p.mu.Lock()
		defer p.mu.Unlock()
		return p.known.endpoint
	}
	if known() == nil {
		p.fetchOnDemand(ctx)
	}
	switch endpoint := known(); {
	case endpoint == nil:
		return oauth2.Endpoint{}, firn.Errorf(firn.ErrUnavailable, "this node cannot reach the provider %s; try again. The node's log and firn status have the cause", p.name)
	case endpoint.AuthURL == "" || endpoint.TokenURL == "":
		return oauth2.Endpoint{}, refusal("the provider %s does not support browser sign-in: its discovery document lacks authorization_endpoint or token_endpoint", p.name)
	default:
		return *endpoint, nil
	}
}

// explainExchange leaves out the body of the answer, and the secrets that a provider may quote.
func explainExchange(err error, secrets ...string) error {
	hide := func(text string) string {
		for _, secret := range secrets {
			if secret != "" {
				text = strings.NewReplacer(secret, "…", url.QueryEscape(secret), "…").Replace(text)
			}
		}
		return text
	}
	answer, answered := errors.AsType[*oauth2.RetrieveError](err)
	switch {
	case !answered:
		return firn.Errorf(firn.ErrUnavailable, "this node cannot get a token from the provider: %.300s", hide(err.Error()))
	case answer.ErrorCode == "" || answer.Response.StatusCode >= http.StatusInternalServerError:
		return firn.Errorf(firn.ErrUnavailable, "this node cannot get a token from the provider, which responded with status %d", answer.Response.StatusCode)
	}
	return refusal("the provider refused to issue a token: %.300q", hide(errorText(answer.ErrorCode, answer.ErrorDescription)))
}

func (is *issuer) verifyIDToken(ctx context.Context, text, nonce string) error {
	if text == "" {
		return refusal("the provider sent no ID token; allow the scope openid for the client %s", is.console.id)
	}
	p, err := parse(text, is.provider.owner.now())
	if err != nil { // the verifier's text could quote a malformed token
		return refusal("the provider's ID token is not valid: %v", err)
	}
	expected := is.name
	if nameMatches(is.name, p.claims.Issuer) {
		expected = p.claims.Issuer
	}
	config := &oidc.Config{ClientID: is.console.id, Now: is.provider.owner.now}
	for _, algorithm := range algorithms {
		config.SupportedSigningAlgs = append(config.SupportedSigningAlgs, string(algorithm))
	}
	token, err := oidc.NewVerifier(expected, idTokenKeys{is.provider}, config).Verify(ctx, text)
	if err != nil {
		return refusal("the provider's ID token is not valid: %.400s", strings.TrimPrefix(err.Error(), "oidc: "))
	}
	if nonce == "" || token.Nonce != nonce {
		return refusal("the provider's ID token belongs to another sign-in: its nonce differs")
	}
	return nil
}

// idTokenKeys lets go-oidc use the keys that a provider keeps.
type idTokenKeys struct{ provider *provider }

func (k idTokenKeys) VerifySignature(ctx context.Context, text string) ([]byte, error) {
	token, err := parse(text, k.provider.owner.now())
	if err != nil {
		return nil, err
	}
	k.provider.learnKey(ctx, token)
	return k.provider.verify(token)
}
