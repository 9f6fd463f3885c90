package issuers

import (
	"net/url"
	"regexp"
	"slices"
	"strings"

	"github.com/coreos/go-oidc/v3/oidc"
	"go.yaml.in/yaml/v3"

	"github.com/firndb/firn/internal/encoding/strictyaml"
)

// consoleClient is how the console is registered with a provider.
type consoleClient struct {
	id     string
	url    string // of the console, with a final slash
	name   string // of the provider, for people; "": its host
	scopes []string
	secret string // "": it is a public client

	parameters   map[string]string // more for the authorization request
	keepsIDToken bool              // instead of the access token
}

func (r *fileReader) console(n *yaml.Node, p *policy) *consoleClient {
	f := r.fields(n, "console", "client", "url", "name?", "scopes?", "parameters?", "secret-file?", "token?")
	c := &consoleClient{
		id: r.text(f["client"], "client"), url: r.consoleURL(f["url"]), name: r.text(f["name"], "name"),
		scopes: r.scopes(f["scopes"]), parameters: r.parameters(f["parameters"]),
		keepsIDToken: r.choice(f["token"], "token", "access", "id") == "id",
	}
	_, c.secret = r.secretFile(f["secret-file"], "secret-file")
	if c.keepsIDToken && !slices.Contains(p.audiences, c.id) {
		r.Fault(f["token"], "the audience of an ID token is the console's client; add %q to audience", strictyaml.Clip(c.id))
	}
	if c.keepsIDToken && p.audienceClaim.String() == clientID.String() {
		r.Fault(f["token"], "an ID token has its audience in aud, not in %s; remove token or audience-claim", clientID)
	}
	return c
}

func (r *fileReader) consoleURL(n *yaml.Node) string {
	address := r.text(n, "url")
	if address == "" {
		return ""
	}
	address = strings.TrimSuffix(address, "/") + "/"
	r.checkURL(n, address)
	if u, err := url.Parse(address); err == nil && (!strings.HasSuffix(u.Path, "/console/") || u.RawQuery != "" || u.Fragment != "") {
		r.Fault(n, "%q is not a valid url; use the console's address in a browser, like https://firn.example/console/", strictyaml.Clip(address))
	}
	return address
}

var validScope = regexp.MustCompile(`^[!#-\[\]-~]+$`) // RFC 6749, section 3.3

func (r *fileReader) scopes(n *yaml.Node) []string {
	all := []string{oidc.ScopeOpenID}
	for _, scope := range r.texts(n, "scopes") {
		if scope != "" && !validScope.MatchString(scope) {
			r.Fault(n, "%q is not a valid scope; use a list like [profile, groups]", strictyaml.Clip(scope))
		}
		if !slices.Contains(all, scope) {
			all = append(all, scope)
		}
	}
	return all
}

// reservedParameters are those that Firn sends, or whose default it relies on.
var reservedParameters = []string{
	"client_id", "client_secret", "code_challenge", "code_challenge_method", "nonce", "prompt",
	"redirect_uri", "response_mode", "response_type", "scope", "state",
}

var validParameter = regexp.MustCompile(`^[A-Za-z0-9._-]+$`) // RFC 6749, section 8.2

func (r *fileReader) parameters(n *yaml.Node) map[string]string {
	if n == nil {
		return nil
	}
	all := map[string]string{}
	for _, e := range r.Entries(n, "parameters") {
		switch {
		case slices.Contains(reservedParameters, e.Key):
			r.Fault(e.At, "Firn sets the parameter %s itself; remove it", e.Key)
		case !validParameter.MatchString(e.Key):
			r.Fault(e.At, "%q is not a valid parameter name; use a mapping like {audience: firn}", strictyaml.Clip(e.Key))
		default:
			all[e.Key] = r.text(e.Value, "the parameter "+e.Key)
		}
	}
	return all
}
