//go:build integration

package web_test

import (
	"bufio"
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/server/internal/web"
)

// serve opens the door on loopback, until the test ends.
func (d *door) serve() (address string) {
	t := d.t
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	served := make(chan error, 1)
	go func() { served <- d.Serve(narrow{l}) }()
	t.Cleanup(func() {
		ctx, cancel := context.WithTimeout(context.Background(), soon)
		defer cancel()
		if err := d.Close(ctx); err != nil {
			t.Errorf("closing the door: %v", err)
		}
		if err := <-served; err != nil {
			t.Errorf("serving: %v", err)
		}
	})
	return l.Addr().String()
}

// narrow makes connections that buffer little, so that a client that does not read soon blocks the door.
type narrow struct{ net.Listener }

func (n narrow) Accept() (net.Conn, error) {
	nc, err := n.Listener.Accept()
	if err == nil {
		nc.(*net.TCPConn).SetWriteBuffer(64 << 10)
	}
	return nc, err
}

// raw sends bytes and returns the connection.
func raw(t *testing.T, address, request string) net.Conn {
	t.Helper()
	nc, err := net.Dial("tcp", address)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { nc.Close() })
	nc.(*net.TCPConn).SetReadBuffer(64 << 10)
	nc.SetDeadline(time.Now().Add(soon))
	if _, err := io.WriteString(nc, request); err != nil {
		t.Fatal(err)
	}
	return nc
}

// answered reads one answer from a connection.
func answered(t *testing.T, nc net.Conn) answer {
	t.Helper()
	r, err := http.ReadResponse(bufio.NewReader(nc), nil)
	if err != nil {
		t.Fatal(err)
	}
	defer r.Body.Close()
	body, err := io.ReadAll(r.Body)
	if err != nil {
		t.Fatal(err)
	}
	return answer{r.StatusCode, r.Header, string(body)}
}

// TestAClientThatDoesNotRead is cut off, and its read or subscription ends.
func TestAClientThatDoesNotRead(t *testing.T) {
	d := newDoor(t, web.Options{StallTimeout: 50 * time.Millisecond})
	d.fillLarge("a-1", 100, 10_000)
	address := d.serve()
	raw(t, address, "GET /all HTTP/1.1\r\nHost: x\r\n\r\n")
	raw(t, address, "GET /all HTTP/1.1\r\nHost: x\r\nAccept: text/event-stream\r\n\r\n")
	d.awaitAnswer("/metrics", `route="/all",status="200"} 2`)
	d.get("/metrics").wants(t, 200, "firn_http_subscriptions 0")
}

const endlessRead = "GET /all?wait-for=9&timeout=5m HTTP/1.1\r\nHost: x\r\n\r\n"

// TestAClientThatGoesAway ends its read, also while there is nothing to write.
func TestAClientThatGoesAway(t *testing.T) {
	d := newDoor(t, web.Options{})
	nc := raw(t, d.serve(), endlessRead)
	d.awaitRequests(1)
	nc.Close()
	d.awaitRequests(0)
}

func TestABodyThatDoesNotArrive(t *testing.T) {
	t.Parallel()
	address := newDoor(t, web.Options{StallTimeout: time.Second}).serve()
	const head = "POST /streams/a?type=T HTTP/1.1\r\nHost: x\r\nContent-Type: application/json\r\n"
	answered(t, raw(t, address, head+"Content-Length: 100\r\n\r\n12345")).wants(t, 408, "5 bytes; nothing", "nothing was applied", `"retry":"safe"`)
	// Said to be too much, it is refused before anything of it arrives.
	answered(t, raw(t, address, head+"Content-Length: 100000000\r\nExpect: 100-continue\r\n\r\n")).wants(t, 413, "exceeds 4194304 bytes")
	// Too much without having said so.
	nc := raw(t, address, head+"Transfer-Encoding: chunked\r\n\r\n")
	go func() {
		for range 65 {
			io.WriteString(nc, "10000\r\n"+strings.Repeat("1", 0x10000)+"\r\n") // fails once it is refused
		}
	}()
	answered(t, nc).wants(t, 413, "exceeds 4194304 bytes")
	cut := raw(t, address, head+"Transfer-Encoding: chunked\r\n\r\n5\r\n12345\r\nx\r\n")
	answered(t, cut).wants(t, 400, "is incomplete (received 5 bytes")
	for _, line := range []string{"GET /streams/%zz HTTP/1.1\r\nHost: x\r\n\r\n", "nonsense\r\n\r\n", "GET / HTTP/1.1\r\n\r\n"} {
		answered(t, raw(t, address, line)).wants(t, 400)
	}
	answered(t, raw(t, address, "GET / HTTP/1.1\r\nHost: x\r\nX: "+strings.Repeat("x", 100<<10)+"\r\n\r\n")).wants(t, 431)
}

// TestBodiesTogether are bounded, and give back what they took.
func TestBodiesTogether(t *testing.T) {
	d := newDoor(t, web.Options{MaxBytesInFlight: 16 << 10})
	body := `"` + strings.Repeat("x", 8998) + `"`
	first := raw(t, d.serve(), "POST /streams/a?type=T HTTP/1.1\r\nHost: x\r\nContent-Type: application/json\r\nContent-Length: 9000\r\n\r\n"+body[:8999])
	testenv.Await(t, "the first body", func() bool { return d.BodyBytes() >= 9000 })
	d.do("POST", "/streams/a?type=T", plainJSON, body).wants(t, 503, `"kind":"busy"`)
	io.WriteString(first, body[8999:])
	answered(t, first).wants(t, 201)
	d.awaitRequests(0)
	d.do("POST", "/streams/a?type=T", plainJSON, body).wants(t, 201)
}

func TestTooManyRequests(t *testing.T) {
	d := newDoor(t, web.Options{MaxRequests: 1})
	raw(t, d.serve(), endlessRead)
	d.awaitRequests(1)
	d.get("/all").wants(t, 503, `"kind":"busy"`)
	d.get("/health/live").wants(t, 200)
}

// TestCloseDuringARead ends it so that nobody takes it for a whole answer.
func TestCloseDuringARead(t *testing.T) {
	d := newDoor(t, web.Options{})
	d.fillLarge("a-1", 100, 10_000)
	r, err := http.ReadResponse(bufio.NewReader(raw(t, d.serve(), "GET /all HTTP/1.1\r\nHost: x\r\n\r\n")), nil)
	if err != nil {
		t.Fatal(err)
	}
	waiting := make(chan answer)
	go func() { waiting <- d.get("/all?wait-for=999&timeout=5m") }()
	ctx, cancel := context.WithTimeout(t.Context(), time.Millisecond)
	defer cancel()
	if err := d.Close(ctx); !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("closing: %v", err)
	}
	if _, err := io.Copy(io.Discard, r.Body); !errors.Is(err, io.ErrUnexpectedEOF) {
		t.Errorf("the answer ends with %v", err)
	}
	(<-waiting).wants(t, 503, `{"error":{"kind":"unavailable","message":"this node is stopping`)
}

// closingWriter closes a door as soon as a part of the answer is written.
type closingWriter struct {
	*httptest.ResponseRecorder
	door *door
}

func (w closingWriter) Write(b []byte) (int, error) {
	ended, cancel := context.WithCancel(context.Background())
	cancel()
	w.door.Close(ended)
	synctest.Wait() // until the read's context has ended
	return w.ResponseRecorder.Write(b)
}

func TestAReadThatCloseCutsOffEndsWithTheReason(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := newDoor(t, web.Options{})
		d.fillLarge("a-1", 3000, 100)
		w := closingWriter{httptest.NewRecorder(), d}
		defer func() {
			body := strings.TrimSpace(w.Body.String())
			last := body[strings.LastIndexByte(body, '\n')+1:]
			if end := recover(); end != http.ErrAbortHandler || w.Code != 200 || !strings.HasPrefix(last, `{"error":{"kind":"unavailable","message":"this node is stopping`) {
				t.Errorf("the answer, a %d, ends with %v after %s", w.Code, end, last)
			}
		}()
		d.handler.ServeHTTP(w, httptest.NewRequest("GET", "/all", nil))
	})
}
