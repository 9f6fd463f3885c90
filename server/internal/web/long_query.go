package web

import (
	"net/http"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/internal/web/rest"
)

const (
	// headBytesMax limits the URL and the headers together. The 4 KiB are for the rest of the request line.
	headBytesMax = 64<<10 + 4<<10

	// headBytesRead is how much of them is read, so that the refusal can say what to do. Beyond it
	// net/http answers by itself. A caller needs no token to make a node hold this much.
	headBytesRead = 256 << 10

	// paramsBytesMax leaves room for the largest query, with its characters escaped.
	paramsBytesMax = 4 << 20
)

// checkHead refuses a request whose URL and headers are too long.
func checkHead(r *http.Request) error {
	headers := 0
	for name, values := range r.Header {
		for _, value := range values {
			headers += len(name) + len(value)
		}
	}
	switch target := len(r.RequestURI); {
	case target+headers <= headBytesMax:
		return nil
	case target > headers:
		return refused(http.StatusRequestURITooLong, firn.ErrTooLarge,
			"the URL is %d bytes, and the limit for URL and headers together is 64 KiB; send a long query in a JSON body, with POST /v1/events, /v1/follow or /v1/streams, a condition with POST /v1/append, and SQL with POST /v1/sql or /v1/sql/watch", target)
	}
	return refused(http.StatusRequestHeaderFieldsTooLarge, firn.ErrTooLarge, "the headers are %d bytes, and the limit for URL and headers together is 64 KiB; send large content in the body", headers)
}

// withPosts adds a POST for each read that takes a query, which may not fit into a URL. The path
// of one stream has none, because a POST appends to it.
func withPosts(all []route) []route {
	for _, get := range all {
		switch get.method + " " + get.path {
		case "GET /v1/events", "GET /v1/follow", "GET /v1/streams", "GET /all", "GET /categories/{category}":
			all = append(all, route{method: http.MethodPost, path: get.path, handle: func(d *Door, a *answer, r *http.Request) error {
				asGet, err := d.asGet(a, r)
				if err != nil {
					return refusedBody(r, err)
				}
				return get.handle(d, a, asGet)
			}})
		}
	}
	return all
}

// asGet returns the request with the parameters of its body in its URL. It frees the body at once,
// because a subscription can last for days.
func (d *Door) asGet(a *answer, r *http.Request) (*http.Request, error) {
	body, free, err := d.body(a, r, min(d.o.BodyBytes, paramsBytesMax))
	defer free()
	if err != nil {
		return nil, err
	}
	room, err := d.awaitParsing(r.Context(), body)
	defer room.Release()
	if err != nil {
		return nil, err
	}
	params, err := (&rest.Call{Request: r, Body: body}).ParamsInBody()
	if err != nil {
		return nil, err
	}
	get := r.Clone(r.Context())
	get.Method, get.Body, get.ContentLength = http.MethodGet, http.NoBody, 0
	get.URL.RawQuery += "&" + params.Encode()
	return get, nil
}
