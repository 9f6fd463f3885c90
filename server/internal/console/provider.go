package console

import (
	"context"
	"errors"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/internal/issuers"
)

// Providers are the identity providers through which people sign in.
type Providers interface {
	Logins() []issuers.Login
	BeginLogin(ctx context.Context, issuer string, asksForAccount bool) (_ issuers.Attempt, address string, _ error)
	FinishLogin(ctx context.Context, a issuers.Attempt, callback url.Values) (token string, _ error)
}

// login is a provider as the console offers it.
type login struct{ issuers.Login }

func (v *visit) logins() (all []login) {
	if v.providers == nil {
		return nil
	}
	for _, l := range v.providers.Logins() {
		all = append(all, login{l})
	}
	return all
}

func (v *visit) findLogin(issuer string) (login, error) {
	for _, l := range v.logins() {
		if l.Issuer == issuer {
			return l, nil
		}
	}
	return login{}, firn.Errorf(firn.ErrUnauthenticated, "this node does not offer that provider; use the same issuers file on all nodes")
}

// Start returns where a sign-in begins. It is the console's only absolute link: the attempt's cookie
// must be set under the host name to which the provider returns.
func (l login) Start(next string) string {
	return link(l.Console+"sign-in-with", params{"issuer": l.Issuer, "next": next})
}

// StartInTab is for a sign-in in a new tab, while the page that needs it stays open.
func (l login) StartInTab() string { return l.Start("resume") }

// askCookie lasts from a sign-out or a refusal to the next sign-in through a provider. The provider's
// session outlasts both, and would sign the same person in again without asking.
const askCookie = "firn_ask"

// The values of askCookie.
const (
	afterRefusal = "refused"
	afterSignOut = "signed-out"
)

// hasSignedOut reports whether no sign-in through a provider has begun and ended since a sign-out.
func (v *visit) hasSignedOut() bool {
	c, err := v.r.Cookie(askCookie)
	return err == nil && c.Value == afterSignOut
}

func (v *visit) askForAccount(why string) {
	http.SetCookie(v.w, &http.Cookie{
		Name: askCookie, Value: why, HttpOnly: true, Secure: v.isSecure(),
		SameSite: http.SameSiteLaxMode, // the button may be on a page under another host name
	})
}

func beginLogin(v *visit) (answer, error) {
	next := v.nextPage()
	l, err := v.findLogin(v.param("issuer"))
	if err != nil {
		return refusedSignIn(v, next, err), nil
	}
	begun, address, err := v.providers.BeginLogin(v.r.Context(), l.Issuer, v.hasCookie(askCookie))
	if err != nil {
		return refusedSignIn(v, next, err), nil
	}
	v.keepAttempt(l, attempt{begun, next})
	return redirect(address), nil
}

// finishLogin answers with a page and not with a redirect. This request began at the provider's site,
// so the browser would not send the strict cookie to where it leads.
func finishLogin(v *visit) (answer, error) {
	a, ok := v.takeAttempt(v.param("state"))
	if !ok {
		return refusedSignIn(v, "./", errNoAttempt), nil
	}
	if err := v.acceptCallback(a); err != nil {
		if !errors.Is(err, firn.ErrUnavailable) {
			v.askForAccount(afterRefusal)
		}
		return refusedSignIn(v, a.next, err), nil
	}
	v.w.Header().Set("Refresh", "0; url="+a.next)
	return page{template: "signed-in", Title: "Signed in", Section: "sign-in", data: struct {
		Next       string
		IsDownload bool // this page then stays
	}{a.next, strings.HasPrefix(a.next, "download?")}}, nil
}

var errNoAttempt = errors.New("this sign-in was started in another browser, is already complete, or has expired; sign in again")

func (v *visit) acceptCallback(a attempt) error {
	l, err := v.findLogin(a.Issuer)
	if err != nil {
		return err
	}
	if v.token, err = v.providers.FinishLogin(v.r.Context(), a.Attempt, v.r.Form); err != nil {
		return err
	}
	if err := v.identify(); err != nil {
		return err
	}
	v.keepToken(v.token, l.isSecure())
	v.rememberLogin(l, time.Until(v.viewer.until))
	v.deleteCookie(askCookie)
	return nil
}
