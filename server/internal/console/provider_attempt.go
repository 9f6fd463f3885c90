package console

import (
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/firndb/firn/server/internal/issuers"
)

// attempt is a sign-in that is at the provider. Each has its own cookie, named by its state, so that
// tabs do not disturb each other and no node has to remember it.
type attempt struct {
	issuers.Attempt
	next string
}

const (
	attemptPrefix = "firn_attempt_"
	attemptTime   = 30 * time.Minute

	// Proxies refuse a header of about 8 KB, and the token may have half of that.
	nextBytesMax     = 2000
	attemptsBytesMax = 3500
)

// fitsAttempt reports whether a sign-in can return to a page. The address of a query can be too long.
func fitsAttempt(next string) bool { return len(url.QueryEscape(next)) <= nextBytesMax }

// keepAttempt drops the oldest unfinished attempts if there is no room for them.
func (v *visit) keepAttempt(l login, a attempt) {
	if !fitsAttempt(a.next) {
		a.next = "./"
	}
	value := url.Values{"issuer": {a.Issuer}, "nonce": {a.Nonce}, "verifier": {a.Verifier}, "next": {a.next}}.Encode()
	http.SetCookie(v.w, &http.Cookie{
		Name: attemptPrefix + a.State, Value: value, MaxAge: int(attemptTime.Seconds()), HttpOnly: true, Secure: l.isSecure(),
		SameSite: http.SameSiteLaxMode, // the callback comes from the provider's site
	})
	size := len(value)
	for _, c := range slices.Backward(v.r.Cookies()) { // browsers send the oldest first
		if !strings.HasPrefix(c.Name, attemptPrefix) {
			continue
		}
		if size += len(c.Name) + len(c.Value); size > attemptsBytesMax {
			v.deleteCookie(c.Name)
		}
	}
}

// cancelAttempts keeps a tab that is still at the provider from signing in later.
func (v *visit) cancelAttempts() {
	for _, c := range v.r.Cookies() {
		if strings.HasPrefix(c.Name, attemptPrefix) {
			v.deleteCookie(c.Name)
		}
	}
}

func (v *visit) takeAttempt(state string) (attempt, bool) {
	name := attemptPrefix + state
	kept, ok := v.cookieFields(name)
	if !ok {
		return attempt{}, false
	}
	v.deleteCookie(name)
	begun := issuers.Attempt{Issuer: kept.Get("issuer"), State: state, Nonce: kept.Get("nonce"), Verifier: kept.Get("verifier")}
	return attempt{begun, consolePage(kept.Get("next"))}, true
}
