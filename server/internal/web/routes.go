package web

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/fair"
	"github.com/firndb/firn/server/internal/proxied"
)

// route is a method and a path. The path is a pattern for net/http and also a
// valid path in OpenAPI.
type route struct {
	method, path string
	always       bool // also answered if there are too many requests
	open         bool // needs no authentication
	handle       func(*Door, *answer, *http.Request) error
}

var routes = []route{
	{"POST", "/streams/{name}", false, false, (*Door).append},
	{"GET", "/streams/{name}", false, false, (*Door).readStream},
	{"GET", "/all", false, false, (*Door).readAll},
	{"GET", "/categories/{category}", false, false, (*Door).readCategory},
	{"GET", "/v1/sql/watch", false, false, (*Door).watchByParams},
	{"POST", "/v1/sql/watch", false, false, (*Door).watchByBody},
	{"GET", "/openapi.json", false, true, (*Door).openAPIJSON},
	{"GET", "/openapi.yaml", false, true, (*Door).openAPIYAML},
	{"GET", "/health/live", true, true, (*Door).live},
	{"GET", "/health/ready", true, true, (*Door).ready},
	{"GET", "/metrics", true, false, (*Door).scrape},
}

func allRoutes() []route { return withPosts(slices.Concat(routes, restRoutes())) }

// Handler answers the requests of clients.
func (d *Door) Handler() http.Handler {
	mux := d.mux(d.admit)
	if d.o.Console != nil {
		pages := d.o.Console(lazily(func() http.Handler { return d.mux(nil) }))
		console := d.answering(route{path: consolePath, open: true, handle: func(_ *Door, a *answer, r *http.Request) error {
			pages.ServeHTTP(a, r)
			return nil
		}}, d.admit)
		for _, pattern := range []string{"/{$}", "/console", consolePath} {
			mux.Handle(pattern, console)
		}
	}
	if d.o.TrustProxy {
		return proxied.Trust(mux)
	}
	return mux
}

const consolePath = "/console/"

// lazily builds a handler for its first request. Registering the routes is a large part of the
// start of a node, which may never get such a request.
func lazily(build func() http.Handler) http.Handler {
	handler := sync.OnceValue(build)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { handler().ServeHTTP(w, r) })
}

// admission decides whether a request may reach its route.
type admission func(*answer, *http.Request, *route) error

// mux answers the routes. For other paths and methods, it answers what there
// is. admit is nil for requests that were admitted before: those that the
// console makes, and those that another node passes on.
func (d *Door) mux(admit admission) *http.ServeMux {
	mux := http.NewServeMux()
	methods := map[string][]string{}
	for _, r := range allRoutes() {
		mux.Handle(r.method+" "+r.path, d.answering(r, admit))
		methods[r.path] = append(methods[r.path], r.method)
		if r.method == http.MethodGet {
			methods[r.path] = append(methods[r.path], http.MethodHead)
		}
	}
	for path, allowed := range methods {
		mux.Handle(path, d.answering(route{path: path, always: true, open: true, handle: notAllowed(allowed)}, admit))
	}
	mux.Handle(profilePath, d.answering(route{path: profilePath, always: true, handle: (*Door).profile}, admit))
	mux.Handle("/", d.answering(route{path: "other", always: true, open: true, handle: notHere}, admit))
	return mux
}

// answering wraps a route with what all routes have in common: the limit of
// requests, authentication, metrics, and the answer after an error.
func (d *Door) answering(to route, admit admission) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		a := &answer{ResponseWriter: w, start: time.Now(), problems: wantsProblems(r)}
		defer func() { d.metrics.Answered(to.path, r.Method, a.status, a.began.Sub(a.start)) }()
		if running := d.requests.Add(1); !to.always && running > fair.Limit(d.o.MaxRequests, 0) {
			d.requests.Add(-1)
			a.fail(d.tooManyRequests())
			return
		}
		defer d.requests.Add(-1)
		if r.Body == http.NoBody {
			a.arrived()
		}
		err := error(nil)
		if admit != nil {
			err = admit(a, r, &to)
		}
		if err == nil {
			err = checkHead(r)
		}
		if err == nil {
			r, err = d.identified(a, r, &to)
		}
		if party := fair.Of(r.Context()); err == nil && !to.always {
			if d.calls.TryTake(party, 1, 0) {
				defer d.calls.Return(party, 1)
			} else {
				err = d.tooManyRequests()
			}
		}
		if err == nil && !to.open {
			a.meter = d.guard.Meter(r.Context())
			defer a.meter.Release()
			a.meter.AddRequests(1)
			err = d.checkResults(r)
		}
		if err == nil {
			err = to.handle(d, a, r)
		}
		// A client that has disconnected needs no answer, and after the beginning of
		// an answer there can be no other one.
		if err != nil && !errors.Is(err, context.Canceled) && a.began.IsZero() {
			a.patient(d.o.StallTimeout)
			a.fail(err)
		}
	})
}

func (d *Door) tooManyRequests() error {
	return firn.Errorf(firn.ErrBusy, "this node is at its limit of %d concurrent requests; retry shortly, or use another node", d.o.MaxRequests)
}

// identified authenticates the caller, and checks that the request is for this cluster and history.
// A wrong one is reported first, because it explains why a token is refused.
func (d *Door) identified(a *answer, r *http.Request, to *route) (_ *http.Request, err error) {
	if !to.open {
		r, err = d.authenticated(r)
	}
	named := expectedCluster(r)
	if wrong := d.checkCluster(a, named, err == nil && !to.open); wrong != nil {
		return r, wrong
	}
	if wrong := d.checkHistory(r.Header[historyHeader], err == nil && !to.open); wrong != nil {
		return r, wrong
	}
	if len(named) > 0 && errors.Is(err, firn.ErrUnauthenticated) {
		return r, &refusalWithHistory{err, d.ownIDs().history}
	}
	return r, err
}

func notAllowed(allowed []string) func(*Door, *answer, *http.Request) error {
	slices.Sort(allowed)
	list := strings.Join(allowed, ", ")
	return func(d *Door, a *answer, r *http.Request) error {
		if d.preflight(a, r, list) {
			return nil
		}
		a.Header().Set("Allow", list)
		return refused(http.StatusMethodNotAllowed, firn.ErrInvalid, "the method %.20s is not allowed on %.200s; use %s", r.Method, r.URL.Path, list)
	}
}

func notHere(_ *Door, _ *answer, r *http.Request) error {
	hint := ""
	for _, prefix := range []string{"/streams/", "/categories/"} {
		if rest, ok := strings.CutPrefix(r.URL.Path, prefix); ok && strings.Contains(rest, "/") {
			hint = "; encode a slash within a name as %2F"
		}
	}
	return refused(http.StatusNotFound, firn.ErrNotFound, "there is no route %.200s%s; see /openapi.json for the routes", r.URL.Path, hint)
}

func (d *Door) live(a *answer, _ *http.Request) error {
	a.uncached()
	_, err := fmt.Fprintln(a, "live")
	return err
}

// readyTimeout limits how long a health check waits for the cluster.
const readyTimeout = 2 * time.Second

func (d *Door) ready(a *answer, r *http.Request) error {
	ctx, cancel := context.WithTimeout(r.Context(), readyTimeout)
	defer cancel()
	a.uncached()
	err, warnings := d.guard.Ready(ctx), d.guard.Warnings()
	if err != nil {
		warnings = slices.DeleteFunc(warnings, func(w string) bool { return w == err.Error() })
		http.Error(a, strings.Join(append([]string{"not ready: " + err.Error()}, warnings...), "\n"), http.StatusServiceUnavailable)
		return nil
	}
	_, err = fmt.Fprintln(a, strings.Join(append([]string{"ready"}, warnings...), "\n"))
	return err
}

func (d *Door) scrape(a *answer, r *http.Request) error {
	byUser, err := d.guard.Usage(r.Context()) // which requires the permission for all metrics
	if err != nil {
		return err
	}
	d.metrics.HandlerWith(byUser).ServeHTTP(a, r)
	return nil
}
