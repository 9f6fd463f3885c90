package web

import (
	"net/http"
	"time"
)

// streamsMax is how many requests one connection of HTTP/2 may have at once.
const streamsMax = 1000

func (o *Options) http2() *http.HTTP2Config {
	return &http.HTTP2Config{
		MaxConcurrentStreams: streamsMax,
		MaxReadFrameSize:     16 << 10,       // each connection keeps a buffer of this size
		WriteByteTimeout:     o.StallTimeout, // a stream's own deadline cannot end a write to the socket
	}
}

// likeHTTP1 hides from the routes where net/http treats HTTP/2 differently.
func (d *Door) likeHTTP1(routes http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.ProtoMajor != 2 {
			routes.ServeHTTP(w, r)
			return
		}
		if r.ContentLength == 0 {
			r.Body = http.NoBody
		}
		s := &stream{ResponseWriter: w, deadline: time.Now().Add(d.o.StallTimeout)}
		s.enforce(time.Time{})
		routes.ServeHTTP(s, r)
		s.enforce(time.Now().Add(d.o.StallTimeout)) // for what is still buffered
	})
}

// stream is an answer over HTTP/2 whose deadline counts only during a write. net/http would also
// reset a stream that has nothing to write, such as a watch that waits for its first answer.
type stream struct {
	http.ResponseWriter
	deadline time.Time
}

func (s *stream) SetWriteDeadline(deadline time.Time) error {
	s.deadline = deadline
	return nil
}

func (s *stream) Write(b []byte) (int, error) {
	s.enforce(s.deadline)
	defer s.enforce(time.Time{})
	return s.ResponseWriter.Write(b)
}

func (s *stream) FlushError() error {
	s.enforce(s.deadline)
	defer s.enforce(time.Time{})
	return http.NewResponseController(s.ResponseWriter).Flush()
}

// Unwrap lets [http.ResponseController] find the underlying writer.
func (s *stream) Unwrap() http.ResponseWriter { return s.ResponseWriter }

func (s *stream) enforce(deadline time.Time) {
	_ = http.NewResponseController(s.ResponseWriter).SetWriteDeadline(deadline) // only fails without a connection
}
