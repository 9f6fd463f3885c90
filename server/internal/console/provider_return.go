package console

import (
	"cmp"
	"errors"
	"net/http"
	"net/url"
	"strconv"
	"time"

	"github.com/firndb/firn/server/internal/issuers"
)

// When a provider's token has ended, the browser goes through the provider again.
const (
	// providerCookie has the issuer. From the moment the browser leaves for it until it is back with a
	// token, the cookie also has that moment.
	providerCookie = "firn_provider"

	// freshCookie lasts for the first half of a token's life. If the token is refused so early, another
	// one would be too, and to get it would be a loop. The browser measures that time, so the nodes'
	// clocks need not agree.
	freshCookie  = "firn_fresh"
	freshTimeMin = 2 * time.Second

	// renewalTimeout is how long further tabs follow the first one to the provider. If that is not back
	// by then, the provider may be down, and the viewer must be able to reach the form for Firn's tokens.
	renewalTimeout = 5 * time.Second
)

func (v *visit) rememberLogin(l login, tokenLife time.Duration) {
	v.setLoginCookie(l, providerCookie, url.Values{"issuer": {l.Issuer}}.Encode(), 0)
	v.setLoginCookie(l, freshCookie, "1", max(tokenLife/2, freshTimeMin))
}

func (v *visit) forgetLogin() {
	v.deleteCookie(providerCookie)
	v.deleteCookie(freshCookie)
	v.cancelAttempts()
}

// rememberedLogin is the provider through which the viewer has signed in.
type rememberedLogin struct {
	login
	renewalStart time.Time // when the browser left for a new token; zero: it has not
}

func (v *visit) lastLogin() (rememberedLogin, bool) {
	kept, ok := v.cookieFields(providerCookie)
	if !ok {
		return rememberedLogin{}, false
	}
	l, err := v.findLogin(kept.Get("issuer"))
	remembered := rememberedLogin{login: l}
	if millis, err := strconv.ParseInt(kept.Get("renewal"), 10, 64); err == nil {
		remembered.renewalStart = time.UnixMilli(millis)
	}
	return remembered, err == nil
}

// mayRenew reports whether the browser may go for a new token without being asked to.
func (v *visit) mayRenew(l rememberedLogin) bool {
	isStuck := !l.renewalStart.IsZero() && time.Since(l.renewalStart) > renewalTimeout
	return !isStuck && !v.hasCookie(freshCookie)
}

func handleWithProvider(v *visit, l rememberedLogin, handle handler) (a answer, err error) {
	if err = v.identify(); err == nil {
		a, err = handle(v)
	}
	// A page may show an error as one of its parts, and then stop polling. A form that is shown
	// again has kept what was typed.
	keepsForm := v.r.Method == http.MethodPost && err == nil
	if refusal := v.refusal.Load(); refusal != nil && !keepsForm {
		return signInAgain(v, l, cmp.Or(err, *refusal)), nil
	}
	return a, err
}

// signInAgain answers a visit whose token from a provider was refused.
func signInAgain(v *visit, l rememberedLogin, refusal error) answer {
	next, hasExpired := consolePage(v.address()), issuers.HasExpired(v.token, time.Now())
	switch {
	case v.r.Header.Get("X-Requested-With") == "fetch": // regions.js decides, since it knows what was typed
		return page{template: "ended", status: http.StatusForbidden, Title: "Sign in again", Section: "sign-in", data: struct {
			Start    string
			MayRenew bool
			Refusal  error
		}{l.StartInTab(), v.mayRenew(l), refusal}}
	case v.r.Method == http.MethodPost || !fitsAttempt(next):
		if hasExpired {
			refusal = errSignInEnded
		}
		return interruptedPage(v, []login{l.login}, refusal)
	case !v.mayRenew(l):
		if !hasExpired {
			v.askForAccount(afterRefusal)
		}
		return refusedSignIn(v, next, refusal)
	}
	if l.renewalStart.IsZero() {
		v.setLoginCookie(l.login, providerCookie, url.Values{"issuer": {l.Issuer}, "renewal": {strconv.FormatInt(time.Now().UnixMilli(), 10)}}.Encode(), 0)
	}
	return redirect(l.Start(next))
}

var errSignInEnded = errors.New("your session has ended")

// interruptedPage keeps a request that cannot be taken to the provider and back. The viewer signs in
// in another tab, and then sends it again from this page.
func interruptedPage(v *visit, logins []login, refusal error) page {
	shownTo := v.r.PostForm.Get(actorField)
	return page{template: "interrupted", actor: shownTo, status: http.StatusForbidden, Title: "Sign in again", Section: "sign-in", data: struct {
		Logins  []login
		Address string
		Form    *keptForm
		Refusal error
	}{logins, consolePage(v.address()), keepForm(v), refusal}}
}

// showResume ends a sign-in that was made for another tab.
func showResume(*visit) (answer, error) {
	return page{template: "resume", Title: "Signed in", Section: "sign-in"}, nil
}
