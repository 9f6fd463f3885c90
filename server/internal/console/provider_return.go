package console

import (
	"cmp"
	"net/http"
	"net/url"
	"strconv"
	"time"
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

	// returnTime is how long further tabs follow the first one to the provider. If that is not back by
	// then, the provider may be down, and the viewer must be able to reach the form for Firn's tokens.
	returnTime = 5 * time.Second
)

func (v *visit) rememberLogin(l login, tokenLife time.Duration) {
	v.setLoginCookie(l, providerCookie, url.Values{"issuer": {l.Issuer}}.Encode(), 0)
	v.setLoginCookie(l, freshCookie, "1", max(tokenLife/2, freshTimeMin))
}

func (v *visit) forgetLogin() {
	v.deleteCookie(providerCookie)
	v.deleteCookie(freshCookie)
}

// rememberedLogin is the provider through which the viewer has signed in.
type rememberedLogin struct {
	login
	left time.Time // zero: the browser has not left for a new token
}

func (v *visit) rememberedLogin() (rememberedLogin, bool) {
	kept, ok := v.cookieFields(providerCookie)
	if !ok {
		return rememberedLogin{}, false
	}
	l, err := v.findLogin(kept.Get("issuer"))
	remembered := rememberedLogin{login: l}
	if millis, err := strconv.ParseInt(kept.Get("left"), 10, 64); err == nil {
		remembered.left = time.UnixMilli(millis)
	}
	return remembered, err == nil
}

func (v *visit) mayReturn(l rememberedLogin) bool {
	isStuck := !l.left.IsZero() && time.Since(l.left) > returnTime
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
	next := consolePage(v.address())
	switch {
	case v.r.Header.Get("X-Requested-With") == "fetch": // regions.js decides, since it knows what was typed
		return page{template: "ended", status: http.StatusForbidden, Title: "Sign in again", Section: "sign-in", data: struct {
			Start     string
			MayReturn bool
			Refusal   error
		}{l.StartInTab(), v.mayReturn(l), refusal}}
	case v.r.Method == http.MethodPost || !fitsAttempt(next):
		return interruptedPage(v, []login{l.login}, refusal)
	case !v.mayReturn(l):
		return refusedSignIn(v, next, refusal)
	}
	if l.left.IsZero() {
		v.setLoginCookie(l.login, providerCookie, url.Values{"issuer": {l.Issuer}, "left": {strconv.FormatInt(time.Now().UnixMilli(), 10)}}.Encode(), 0)
	}
	return redirect(l.Start(next))
}

// interruptedPage keeps a request that cannot be taken to the provider and back. The viewer signs in
// in another tab, and then sends it again from this page.
func interruptedPage(v *visit, logins []login, refusal error) page {
	return page{template: "interrupted", status: http.StatusForbidden, Title: "Sign in again", Section: "sign-in", data: struct {
		Logins  []login
		Address string
		IsForm  bool
		Fields  url.Values
		Refusal error
	}{logins, consolePage(v.address()), v.r.Method == http.MethodPost, v.r.PostForm, refusal}}
}

// showResume ends a sign-in that was made for another tab.
func showResume(*visit) (answer, error) {
	return page{template: "resume", Title: "Signed in", Section: "sign-in"}, nil
}
