package console

import (
	"bytes"
	"encoding/json"
	"fmt"
	"html/template"
	"net/http"
	"net/url"
	"strings"
	"sync/atomic"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonapi"
	"github.com/firndb/firn/internal/sleep"
	"github.com/firndb/firn/internal/testclock"
)

// visit is one request of a browser.
type visit struct {
	api       http.Handler
	providers Providers        // nil: there are none
	clock     *testclock.Clock // nil: the machine's
	templates func() *template.Template
	addresses *atomic.Pointer[addressList] // shared by all visits
	w         http.ResponseWriter
	r         *http.Request
	token     string
	viewer    viewer
	absolute  string                // the address, if pinTimes has changed it
	head      string                // of the store, before the page was read
	refusal   atomic.Pointer[error] // set when the API refuses the token; calls may run at once

	leaderless bool // get reads locally
	plans      bool // calls show their progress
	began      bool // the response has begun
}

// param returns a parameter of the address or the form.
func (v *visit) param(name string) string { return v.r.Form.Get(name) }

// params are the parameters of an address. Those that print as "" are left out.
type params map[string]any

// link returns the address of a page or of an API route.
func link(path string, all ...params) string {
	query := url.Values{}
	for _, p := range all {
		for name, value := range p {
			if text := fmt.Sprint(value); text != "" {
				query.Set(name, text)
			}
		}
	}
	if len(query) == 0 {
		return path
	}
	return path + "?" + query.Encode()
}

// segment writes a name as one segment of a path, also "." and "..".
func segment(name string) string { return strings.ReplaceAll(url.PathEscape(name), ".", "%2E") }

// local lets this node answer alone. It is for reads that must work without a
// leader, and for details of what a linearizable read has just returned.
var local = params{"local": true}

// briefly limits a call that a page can do without.
var briefly = params{"timeout": "2s"}

const (
	electionTime = 2 * time.Second
	retryPause   = 100 * time.Millisecond
)

// get tries again for as long as an election usually takes.
func get[T any](v *visit, path string, p ...params) (T, error) {
	if v.leaderless {
		p = append(p, local)
	}
	for start := time.Now(); ; {
		result, err := call[T](v, http.MethodGet, link(path, p...), nil)
		if !isAny(err, firn.ErrUnavailable, firn.ErrNotLeader) || time.Since(start) > electionTime || sleep.For(v.r.Context(), retryPause) != nil {
			return result, err
		}
	}
}

// getOptional is for a part that a page can do without. It waits briefly, and does not try again.
func getOptional[T any](v *visit, path string, p ...params) (T, error) {
	return call[T](v, http.MethodGet, link(path, append(p, briefly)...), nil)
}

func post[T any](v *visit, target string, request any) (T, error) {
	return send[T](v, http.MethodPost, target, request)
}

func send[T any](v *visit, method, target string, request any) (result T, err error) {
	var body bytes.Buffer
	if err := jsonapi.WriteLine(&body, request); err != nil {
		return result, err
	}
	return call[T](v, method, target, body.Bytes())
}

func (v *visit) events(p ...params) (jsonapi.EventPage, error) {
	return get[jsonapi.EventPage](v, "/v1/events", p...)
}

// call asks the API as the viewer. It ends when the browser cancels its request.
func call[T any](v *visit, method, target string, body []byte) (result T, err error) {
	r, err := http.NewRequestWithContext(v.r.Context(), method, target, bytes.NewReader(body))
	if err != nil {
		return result, err
	}
	r.Host, r.TLS, r.RemoteAddr = v.r.Host, v.r.TLS, v.r.RemoteAddr
	if body != nil {
		r.Header.Set("Content-Type", "application/json")
	}
	if v.token != "" {
		r.Header.Set("Authorization", "Bearer "+v.token)
	}
	if v.plans {
		r.Header.Set(jsonapi.ProgressHeader, progressEvery)
	}
	w := response{header: http.Header{}, status: http.StatusOK, progress: v.showProgress}
	v.api.ServeHTTP(&w, r)
	if w.status == http.StatusOK {
		err = jsonapi.Unmarshal(w.Bytes(), &result)
		return result, err
	}
	var problem jsonapi.Problem
	if json.Unmarshal(w.Bytes(), &problem) != nil || problem.Detail == "" {
		return result, firn.Errorf(firn.ErrInternal, "%s %s returned status %d", method, r.URL.Path, w.status)
	}
	if err = problem.Err(); isAny(err, firn.ErrUnauthenticated) {
		v.refusal.Store(new(err))
	}
	return result, problem.WithPlan(err)
}

// response keeps an answer of the API in memory.
type response struct {
	bytes.Buffer
	header   http.Header
	status   int
	progress func(string)
}

func (r *response) Header() http.Header { return r.header }

func (r *response) WriteHeader(status int) {
	if status == http.StatusProcessing {
		r.progress(r.header.Get(jsonapi.ProgressHeader))
		return
	}
	r.status = status
}
