package console

import (
	"errors"
	"net/http"
	"sync/atomic"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/testclock"
)

// handler returns what to answer a visit with.
type handler func(*visit) (answer, error)

var routes = map[string]handler{
	"GET /console/{$}":          signedIn(showOverview),
	"GET /console/search":       signedIn(showSearch),
	"GET /console/streams":      signedIn(showStreams),
	"GET /console/stream":       signedIn(evenWithoutLeader(showStream)),
	"GET /console/snapshots":    signedIn(showSnapshots),
	"GET /console/event":        signedIn(evenWithoutLeader(showEvent)),
	"GET /console/payload":      signedIn(sendPayload),
	"GET /console/related":      signedIn(evenWithoutLeader(showRelated)),
	"GET /console/pulse":        sendPulse,
	"GET /console/live":         signedIn(showLive),
	"GET /console/sql":          signedIn(showSQL),
	"GET /console/download":     signedIn(downloadResult),
	"GET /console/slow":         signedIn(showSlowQueries),
	"GET /console/tables":       signedIn(showTables),
	"GET /console/groups":       signedIn(showGroups),
	"GET /console/group":        signedIn(showGroup),
	"POST /console/group":       signedIn(pauseOrResume),
	"GET /console/continue":     confirmed(readContinuation),
	"POST /console/continue":    confirmed(readContinuation),
	"GET /console/rewind":       confirmed(readRewind),
	"POST /console/rewind":      confirmed(readRewind),
	"GET /console/redeliver":    confirmed(newRedelivery),
	"POST /console/redeliver":   confirmed(newRedelivery),
	"GET /console/parked":       confirmed(readParked),
	"POST /console/parked":      confirmed(readParked),
	"GET /console/schedules":    signedIn(showSchedules),
	"GET /console/schedule":     signedIn(showSchedule),
	"POST /console/schedule":    confirmed(readScheduleChange),
	"GET /console/reschedule":   confirmed(readScheduleChange),
	"GET /console/append":       signedIn(showAppend),
	"POST /console/append":      signedIn(appendEvent),
	"GET /console/editor":       signedIn(showEditor),
	"POST /console/editor":      signedIn(submitEditor),
	"GET /console/definitions":  signedIn(showDefinitions),
	"GET /console/definition":   signedIn(showDefinition),
	"GET /console/check":        signedIn(showCheck),
	"POST /console/check":       signedIn(runCheck),
	"GET /console/erase":        signedIn(showErase),
	"POST /console/erase":       signedIn(submitErase),
	"GET /console/sign-in":      showSignIn,
	"POST /console/sign-in":     signIn,
	"GET /console/sign-in-with": beginLogin,
	"GET /console/callback":     finishLogin,
	"GET /console/resume":       signedIn(showResume),
	"POST /console/sign-out":    signOut,
	"GET /console/{page}":       signedIn(noSuchPage),
	"GET /console":              toConsole,
	"GET /{$}":                  toConsole,
}

const contentSecurityPolicy = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; " +
	"connect-src 'self'; form-action 'self'; base-uri 'none'; frame-ancestors 'none'"

// formBytesMax leaves room for the largest definition, percent-encoded.
const formBytesMax = 1 << 20

// New returns the handler of /, /console and everything below /console/. api
// answers the routes under /v1. providers may be nil. The caller refuses POST
// requests from other origins.
func New(api http.Handler, providers Providers, clock *testclock.Clock) http.Handler {
	templates, addresses := templatesFor(clock), new(atomic.Pointer[addressList])
	mux := http.NewServeMux()
	mux.HandleFunc("GET /console/assets/{name}", serveAsset)
	for pattern, handle := range routes {
		mux.HandleFunc(pattern, func(w http.ResponseWriter, r *http.Request) {
			serve(&visit{api: api, providers: providers, clock: clock, templates: templates, addresses: addresses, w: w, r: r}, handle)
		})
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		h := w.Header()
		h.Set("Content-Security-Policy", contentSecurityPolicy)
		h.Set("X-Content-Type-Options", "nosniff")
		h.Set("Referrer-Policy", "same-origin")
		h.Set("Cross-Origin-Resource-Policy", "same-origin")
		h.Set("Cache-Control", "no-store")
		mux.ServeHTTP(w, r)
	})
}

func serve(v *visit, handle handler) {
	v.r.Body = http.MaxBytesReader(v.w, v.r.Body, formBytesMax)
	if err := v.r.ParseForm(); err != nil {
		errorPage(firn.Errorf(firn.ErrInvalid, "cannot parse the URL or form: %v", err)).send(v)
		return
	}
	v.pinTimes()
	if v.absolute != "" && v.r.Header.Get("X-Requested-With") == "" { // a script records the address itself
		redirect(v.absolute).send(v)
		return
	}
	v.allow(workTimeout + writeTimeout)
	a, err := handle(v)
	switch {
	case v.r.Context().Err() != nil:
		return
	case errors.Is(err, firn.ErrUnauthenticated):
		a = toSignIn(v)
	case err != nil:
		a = errorPage(err)
	}
	a.send(v)
}

func toConsole(*visit) (answer, error) { return redirect("console/"), nil }

func noSuchPage(v *visit) (answer, error) {
	return nil, firn.Errorf(firn.ErrNotFound, "the console has no page %.80q", v.r.PathValue("page"))
}
