package console

import (
	"errors"
	"net/http"
	"regexp"
	"strings"

	"github.com/firndb/firn"
)

// signedIn identifies the viewer before it handles the visit.
func signedIn(handle handler) handler {
	handle = forSameActor(handle)
	return func(v *visit) (answer, error) {
		v.token = v.keptToken()
		if l, ok := v.lastLogin(); ok && v.hasSignedOut() { // while the callback was on its way
			v.token = ""
			v.keepToken("", v.isSecure())
			v.forgetLogin()
		} else if ok {
			return handleWithProvider(v, l, handle)
		}
		err := v.identify()
		if v.token != "" && errors.Is(err, firn.ErrUnauthenticated) {
			// The cookie may be from another store on this host, and this one open.
			v.token = ""
			err = v.identify()
		}
		if err != nil {
			return nil, err
		}
		return handle(v)
	}
}

func toSignIn(v *visit) answer {
	if v.r.Method != http.MethodPost {
		return redirect(link("sign-in", params{"next": v.address()}))
	}
	return interruptedPage(v, v.logins(), errSignedOut)
}

var errSignedOut = errors.New("you are signed out")

// address returns the address of the visit, relative to the console.
func (v *visit) address() string { return strings.TrimPrefix(v.r.URL.RequestURI(), "/console/") }

var pageAddress = regexp.MustCompile(`^([a-z]+|\./)(\?[!-~]*)?$`)

// consolePage returns an address if it is of a page of the console, and otherwise the overview's.
func consolePage(address string) string {
	if strings.HasPrefix(address, "?") {
		address = "./" + address
	}
	if pageAddress.MatchString(address) {
		return address
	}
	return "./"
}

// nextPage returns where to go after signing in.
func (v *visit) nextPage() string { return consolePage(v.param("next")) }

// signInView offers the providers, and the form for a token.
type signInView struct {
	Next            string
	Logins          []login
	Refusal         error // of the form's token
	ProviderRefusal error
}

func (s signInView) NextFits() bool { return fitsAttempt(s.Next) }

func (s signInView) page(v *visit, status int) page {
	s.Logins = v.logins()
	return page{template: "sign-in", data: s, Title: "Sign in", Section: "sign-in", status: status}
}

// refusedSignIn says why a sign-in through a provider has failed. It never leads anywhere by itself.
func refusedSignIn(v *visit, next string, refusal error) page {
	status := http.StatusForbidden
	if errors.Is(refusal, firn.ErrUnavailable) {
		status = http.StatusServiceUnavailable
	}
	return signInView{Next: next, ProviderRefusal: refusal}.page(v, status)
}

func showSignIn(v *visit) (answer, error) {
	// A link in a ticket or a chat arrives without the strict cookie. A second
	// request, made from this page, has it.
	if v.r.Header.Get("Sec-Fetch-Site") == "cross-site" {
		v.w.Header().Set("Refresh", "0; url="+v.nextPage())
	}
	return signInView{Next: v.nextPage()}.page(v, http.StatusOK), nil
}

func signIn(v *visit) (answer, error) {
	v.token = strings.TrimSpace(v.r.PostForm.Get("token"))
	if err := v.identify(); errors.Is(err, firn.ErrUnauthenticated) {
		return signInView{Next: v.nextPage(), Refusal: err}.page(v, http.StatusForbidden), nil
	} else if err != nil {
		return nil, err
	}
	v.keepToken(v.token, v.isSecure())
	v.forgetLogin()
	return redirect(v.nextPage()), nil
}

func signOut(v *visit) (answer, error) {
	v.keepToken("", v.isSecure())
	v.forgetLogin()
	if v.logins() != nil {
		v.askForAccount(afterSignOut)
	}
	return redirect("./"), nil
}
