package webhook

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptrace"
	"net/url"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
)

// Post sends each event to a webhook, as a CloudEvent over HTTP. A status of 2xx
// acknowledges it.
type Post struct {
	Group   string
	URL     string
	Binary  bool          // in binary mode instead of structured mode
	Timeout time.Duration // of one request
	Secrets []Secret      // sign with each of them; none: requests are not signed
	Header  http.Header   // of each request, beside Firn's own, see ParseHeaders
	Agent   string        // the User-Agent

	Now    func() time.Time // nil: the clock's
	Client *http.Client     // see NewClient

	mu       sync.Mutex
	accepted int             // events that the receiver has accepted
	broken   map[firn.ID]int // events answered with 502, at most brokenMax, and what accepted was then
}

// NewClient returns a client for so many requests at a time. It follows no
// redirect: what was signed for one receiver is not for another.
func NewClient(parallel int) *http.Client {
	transport := http.DefaultTransport.(*http.Transport).Clone()
	transport.MaxIdleConnsPerHost = parallel
	// Many servers end a connection after 5 s without a request. One that is sent
	// at that moment would count as an attempt.
	transport.IdleConnTimeout = 4 * time.Second
	return &http.Client{
		Transport:     transport,
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}
}

// CheckURL says what is wrong with the URL of a webhook, or nil.
func CheckURL(text string) error {
	u, err := url.Parse(text)
	if err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Host == "" {
		return firn.Errorf(firn.ErrInvalid, "%.200q is not a valid webhook URL; use http://… or https://…", text)
	}
	return nil
}

// Handle sends one event.
func (p *Post) Handle(ctx context.Context, d firn.Delivery) error {
	ctx, cancel := context.WithTimeout(ctx, p.Timeout)
	defer cancel()
	var way progress
	ctx = httptrace.WithClientTrace(ctx, way.trace())
	r, err := p.request(ctx, &d)
	if err != nil {
		return client.Stop(err)
	}
	answer, err := p.Client.Do(r)
	if err != nil {
		return p.unanswered(ctx, &way, err)
	}
	defer answer.Body.Close()
	body, _ := io.ReadAll(io.LimitReader(answer.Body, answerBytesMax)) // what cannot be read says nothing
	return p.answered(d.Event.ID, answer, body)
}

// answerBytesMax is how much is read of an answer; its first line is part of the
// reason where the event is not acknowledged.
const answerBytesMax = 16 << 10

func (p *Post) request(ctx context.Context, d *firn.Delivery) (*http.Request, error) {
	header, body := structured(&d.Event)
	if p.Binary {
		header, body = binary(&d.Event)
	}
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, p.URL, bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	r.Header = header
	id := d.Event.ID.String()
	header.Set("User-Agent", p.Agent)
	for name, values := range p.Header {
		header[name] = values
	}
	r.Host = header.Get("Host") // "": that of the URL
	// In lower case, which is the same to receivers: if Go's Transport finds an
	// Idempotency-Key, it sends the request again when a connection breaks, and one
	// attempt would be two requests.
	header["idempotency-key"] = []string{id}
	header.Set("Firn-Group", p.Group)
	header.Set("Firn-Attempt", strconv.FormatUint(uint64(d.Attempt), 10))
	header.Set("Firn-Last-Attempt", strconv.FormatBool(d.LastAttempt))
	header.Set("Firn-Replay", strconv.FormatBool(d.Replay))
	sign(header, p.Secrets, id, p.now(), body)
	return r, nil
}

func (p *Post) now() time.Time {
	if p.Now != nil {
		return p.Now()
	}
	return time.Now()
}

// progress is how far a request got.
type progress struct {
	tried     atomic.Bool // to get a connection
	connected atomic.Bool
}

func (w *progress) trace() *httptrace.ClientTrace {
	return &httptrace.ClientTrace{
		GetConn: func(string) { w.tried.Store(true); w.connected.Store(false) }, // also before a retry, if nothing could be written
		GotConn: func(httptrace.GotConnInfo) { w.connected.Store(true) },
	}
}

// unanswered says why no answer came, and whether the event could be the reason.
// The URL is left out: it may hold a password.
func (p *Post) unanswered(ctx context.Context, way *progress, err error) error {
	var failed *url.Error
	if errors.As(err, &failed) {
		err = failed.Err
	}
	late := errors.Is(ctx.Err(), context.DeadlineExceeded)
	switch {
	case !way.tried.Load() && !late:
		return client.Park(err) // HTTP does not allow this request, and will not the next time
	case !way.connected.Load() && late:
		return client.Stop(&away{error: fmt.Errorf("timed out connecting (after %v, or at the end of the lease)", p.Timeout)})
	case !way.connected.Load():
		return client.Stop(&away{error: err})
	case late:
		return fmt.Errorf("timed out waiting for a response (after %v, or at the end of the lease)", p.Timeout)
	}
	return fmt.Errorf("the connection was lost before a response arrived: %w", err)
}

// answered says what becomes of an event by the receiver's answer.
func (p *Post) answered(id firn.ID, a *http.Response, body []byte) error {
	if a.StatusCode >= 200 && a.StatusCode < 300 {
		p.mu.Lock()
		defer p.mu.Unlock()
		p.accepted++
		delete(p.broken, id)
		return nil
	}
	reason := "HTTP " + a.Status
	if to := a.Header.Get("Location"); to != "" && a.StatusCode < 400 {
		reason += "; redirects are not followed (to " + to + ")"
	}
	if line, _, _ := strings.Cut(strings.TrimSpace(string(body)), "\n"); line != "" {
		reason += ": " + strings.TrimSpace(line)
	}
	err := errors.New(reason)
	switch a.StatusCode {
	case http.StatusBadRequest, http.StatusRequestEntityTooLarge, http.StatusUnsupportedMediaType, http.StatusUnprocessableEntity:
		return client.Park(err) // it is this event that is not wanted, and it will be the same the next time
	case http.StatusRequestHeaderFieldsTooLarge:
		if p.Binary { // else all events have the same headers
			return client.Park(err)
		}
	}
	delay, told := p.retryAfter(a.Header.Get("Retry-After"))
	switch {
	case a.StatusCode == http.StatusTooManyRequests, a.StatusCode == http.StatusServiceUnavailable:
		return client.Stop(&away{error: err, pause: delay})
	case a.StatusCode == http.StatusBadGateway && !p.breaks(id):
		return client.Stop(&away{error: err, pause: delay, maybe: true})
	case told:
		return &later{err, delay}
	}
	return err
}

// brokenMax is how many events that were answered with 502 are remembered. Those that
// are parked or handled elsewhere never come again.
const brokenMax = 10_000

// breaks notes that a gateway had no answer to an event, and reports whether the
// receiver breaks at this very event: it has done so before, and has accepted
// others since.
func (p *Post) breaks(id firn.ID) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.broken == nil {
		p.broken = map[firn.ID]int{}
	}
	accepted, before := p.broken[id]
	if !before {
		for other := range p.broken {
			if len(p.broken) < brokenMax {
				break
			}
			delete(p.broken, other) // any: at worst, one more of its attempts does not count
		}
		p.broken[id] = p.accepted
	}
	return before && p.accepted > accepted
}

// retryAfterMax is the longest wait that a receiver is granted.
const retryAfterMax = 24 * time.Hour

// retryAfter reads the header of this name: seconds, or a date.
func (p *Post) retryAfter(text string) (time.Duration, bool) {
	if seconds, err := strconv.ParseUint(text, 10, 32); err == nil {
		return min(time.Duration(seconds)*time.Second, retryAfterMax), seconds > 0
	}
	at, err := http.ParseTime(text)
	delay := at.Sub(p.now())
	if err != nil || delay <= 0 {
		return 0, false
	}
	return min(delay, retryAfterMax), true
}
