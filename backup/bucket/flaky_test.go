//go:build integration

package bucket_test

import (
	"maps"
	"net/http"
	"net/http/httptest"
	"strconv"
	"sync"
)

// flaky is a bad network in front of a server. Of four equal requests it refuses the first, hangs
// up on the second, and cuts the answer to the third in half.
func flaky(server http.Handler) http.Handler {
	var mu sync.Mutex
	seen := map[string]int{}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		request := r.Method + r.URL.String()
		mu.Lock()
		turn := seen[request] % 4
		seen[request]++
		mu.Unlock()
		w.Header().Set("Connection", "close") // else net/http hides some failures
		switch turn {
		case 0:
			w.WriteHeader(http.StatusTooManyRequests)
		case 1:
			panic(http.ErrAbortHandler)
		case 2:
			answer := httptest.NewRecorder()
			server.ServeHTTP(answer, r)
			maps.Copy(w.Header(), answer.Header())
			w.Header().Set("Content-Length", strconv.Itoa(answer.Body.Len()))
			w.WriteHeader(answer.Code)
			_, _ = w.Write(answer.Body.Next(answer.Body.Len() / 2))
		default:
			server.ServeHTTP(w, r)
		}
	})
}
