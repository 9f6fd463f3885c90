package testenv

import (
	"bytes"
	"io"
	"net/http"
)

// BufferRequests reads each request's body into memory before a reverse proxy forwards it.
//
// An HTTP/1 server closes the request's body when the response begins. On a busy machine, the
// proxy's transport may not have checked the end of that body yet. It then drops its connection,
// which truncates the response (https://go.dev/issue/40747).
func BufferRequests(proxy http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(r.Body)
		if err != nil {
			panic(http.ErrAbortHandler)
		}
		buffered := r.Clone(r.Context())
		buffered.Body = io.NopCloser(bytes.NewReader(body))
		proxy.ServeHTTP(w, buffered)
	})
}
