package client

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/sleep"
)

// tries manages the attempts at one call: which node is next, and whether
// another attempt makes sense.
type tries struct {
	client   *Client
	local    bool
	spread   bool   // any node can answer, preferably not the leader
	pinned   string // the only address to ask; "": any
	follows  bool   // Options.Outage decides when to give up
	given    bool   // no standby may answer
	inspects bool   // it only asks how one node is, which need not know its cluster yet
	deadline time.Time

	began   store    // the only one in which the call may continue; zero: the client's
	stalled []string // addresses that were passed over since the last progress; see awaitStart
	tooOld  []string // addresses that checkVersion has refused since it last accepted one

	address  string // of the current or the last attempt
	conn     *conn  // of that attempt; nil: it has got none
	store    store  // of the last node that was reached
	failures int    // attempts that have failed since the last progress
	count    int    // which address is next, while the leader is unknown
	hops     int    // redirections since the last pause
	last     error  // the error of the last attempt, unless the context ended it

	// open is the error of the latest attempt that may have had an effect, and
	// openAt its address; nil: there is none. since is the error of the last
	// attempt after it.
	open   error
	openAt string
	since  error

	// The last error that a node answered, and its address. It explains the
	// failure if later attempts reached no node.
	said   *firn.Error
	saidBy string
}

func (c *Client) newTries(local bool, pinned string) tries {
	t := tries{client: c, local: local, pinned: pinned, deadline: time.Now().Add(c.o.Timeout)}
	if !local {
		t.count = int(c.turn.Load())
	}
	return t
}

// progress restarts the time limit of the call.
func (t *tries) progress() {
	t.deadline = time.Now().Add(t.client.o.Timeout)
	t.hops, t.failures, t.stalled = 0, 0, nil
}

// elsewhereAfter is how long a call waits for a new connection before it tries
// another address: the node that is said to lead may be frozen, and a new
// leader elected. The connection attempt continues, for later calls.
const elsewhereAfter = 500 * time.Millisecond

var errNoAnswer = errors.New("no response")

// stood restarts the time limit of a call without a deadline, if the attempt
// that ended was more than a quick refusal.
func (t *tries) stood(began time.Time) {
	if time.Since(began) > t.client.o.KeepAlive {
		t.progress()
	}
}

// choose returns the node for the next attempt.
func (t *tries) choose() target {
	c := t.client
	leader := c.leader.Load()
	switch {
	case t.pinned != "":
		return target{t.pinned, cmp.Or(t.store, c.storeAt(t.pinned))}
	case !t.local && !t.spread && leader != nil:
		return *leader
	}
	targets := t.candidates()
	if t.spread && t.last == nil && leader != nil && targets[t.count%len(targets)].address == leader.address {
		t.count++
	}
	return targets[t.count%len(targets)]
}

// candidates returns the given addresses, and the standbys once those have failed.
func (t *tries) candidates() []target {
	c := t.client
	down := c.givenAreDown()
	if t.given || !down && t.failures < len(c.addresses) {
		return c.given()
	}
	standbys := c.standbys()
	if len(standbys) == 0 {
		c.recheckMembers()
		return c.given()
	}
	if !down {
		return append(c.given(), standbys...)
	}
	for _, address := range c.addresses { // for later calls
		c.node(address).connectSoon()
	}
	return standbys
}

// connect chooses the next node and returns its connection.
func (t *tries) connect(ctx context.Context) (*conn, error) {
	next := t.choose()
	t.address, t.conn = next.address, nil
	conn, err := t.dial(ctx)
	if refusal, ok := errors.AsType[*refusedHello](err); ok && t.pinned == "" {
		if choice := t.client.lineage(); choice.isReplaced(refusal.store.history) {
			err = choice.refusal(refusal.store.history) // the restored nodes may know the token
		}
	}
	if err == nil {
		err = t.joinCluster(ctx, conn)
	}
	if err == nil {
		err = conn.verify(next.store)
	}
	if err == nil {
		err = t.joinHistory(ctx, conn)
	}
	if err != nil {
		return nil, err
	}
	t.conn, t.store = conn, *conn.store.Load()
	return conn, nil
}

// dial returns the connection to the chosen node.
func (t *tries) dial(ctx context.Context) (*conn, error) {
	c := t.client
	n := c.node(t.address)
	if conn := n.usable(); conn != nil {
		return conn, nil
	}
	until := t.deadline
	hasChoice := t.pinned == "" && (len(c.addresses) > 1 || len(c.standbys()) > 0)
	if soon := time.Now().Add(elsewhereAfter); hasChoice && soon.Before(until) {
		until = soon
	}
	limited, cancel := context.WithDeadline(ctx, until)
	defer cancel()
	conn, err := n.connect(limited)
	if err != nil && ctx.Err() == nil && limited.Err() != nil {
		err = errNoAnswer
	}
	return conn, err
}

// again decides whether to make another attempt, and waits until it is due.
func (t *tries) again(ctx context.Context, err error) bool {
	if ctx.Err() != nil || t.client.ctx.Err() != nil {
		return false
	}
	t.last = err
	if !t.follows && errors.As(err, new(conflictError)) {
		return false // it lasts until an operator acts
	}
	if t.renews(ctx, err) {
		if t.follows {
			t.progress()
		}
		return time.Now().Before(t.deadline)
	}
	if !time.Now().Before(t.deadline) && !t.waitsOn(err) {
		return false
	}
	var e *firn.Error
	if answered(err) && errors.As(err, &e) {
		t.said, t.saidBy = e, t.address
		switch {
		case e.Kind == firn.ErrNotLeader && e.Leader != "" && e.Leader != t.address && t.hops < 4:
			t.client.leaderIs(target{e.Leader, t.store})
			t.hops++
			return true
		case e.Kind == firn.ErrBusy && !t.local && !t.spread:
			// Try the same node again after the pause.
		case e.Retry() == firn.RetryNo:
			return false
		default:
			t.client.leaderIsNot(t.address)
			t.count++
		}
	} else {
		t.client.leaderIsNot(t.address)
		t.count++
	}
	t.hops = 0
	t.failures++
	pause := jittered(retryBackoff.Pause(t.failures))
	if time.Until(t.deadline) < 2*pause && !t.waitsOn(err) {
		return false // an attempt with so little time left could only replace a clear answer by an unknown outcome
	}
	return sleep.For(ctx, pause) == nil
}

// waitsOn asks whether a call that follows the cluster outlasts an outage.
func (t *tries) waitsOn(err error) bool {
	var e *firn.Error
	if !t.follows || t.client.o.Outage == nil || answered(err) && errors.As(err, &e) && e.Retry() == firn.RetryNo {
		return false
	}
	if !t.client.o.Outage(t.unavailable(err)) {
		return false
	}
	t.deadline = time.Now().Add(t.client.o.Timeout)
	return true
}

// failure returns the error of the call, after again has returned false.
func (t *tries) failure(ctx context.Context, err error, r *request) error {
	var e *firn.Error
	definite := answered(err) && errors.As(err, &e) && e.Retry() == firn.RetryNo
	switch {
	case definite && (t.open == nil || coversEarlierAttempts(r.kind, e.Kind)):
		return e
	case t.open != nil:
		return &firn.Error{Kind: firn.ErrUnknown, Stream: r.stream, IDs: r.ids, Message: t.unknown(len(r.ids) > 0)}
	case ctx.Err() != nil && t.last != nil:
		return fmt.Errorf("%w; before that: %w", ctx.Err(), t.unavailable(t.last))
	case ctx.Err() != nil:
		return ctx.Err()
	}
	return t.unavailable(err)
}

// note remembers an attempt whose outcome is unknown.
func (t *tries) note(err error, sent bool) {
	switch {
	case sent && !answered(err) || errors.Is(err, firn.ErrUnknown):
		t.open, t.openAt, t.since = err, t.address, nil
	case t.open != nil:
		t.since = err
	}
}

// unknown describes the attempt whose outcome is unknown. For later attempts it
// prints only the kind of error: their messages say that nothing was done,
// which is not true of the call as a whole.
func (t *tries) unknown(hasIDs bool) string {
	since := ""
	if t.since != nil {
		kind := firn.ErrUnavailable
		if e := (*firn.Error)(nil); answered(t.since) && errors.As(t.since, &e) {
			kind = e.Kind
		}
		since = fmt.Sprintf("; a retry was not accepted (%v)", kind)
	}
	if answered(t.open) {
		return fmt.Sprintf("%s said: %v%s", t.openAt, t.open, since)
	}
	at, how := t.openAt+": ", "retry with the same ids to find out"
	if lost := (*lostError)(nil); errors.As(t.open, &lost) {
		at = "" // the error names the address itself
	}
	if !hasIDs {
		how = "check the result, or retry"
	}
	return fmt.Sprintf("the operation may or may not have succeeded: %s%v%s; %s", at, t.open, since, how)
}

// unavailable returns the error that a node answered, or says that none did.
func (t *tries) unavailable(err error) *firn.Error {
	var e *firn.Error
	if errors.As(err, &e) && answered(err) {
		return e
	}
	said := ""
	if t.said != nil {
		said = fmt.Sprintf("; before that %s said: %s", t.saidBy, t.said.Message)
	}
	return firn.Errorf(firn.ErrUnavailable, "no node could serve the request within %v; nothing was done: %s: %s%s", t.client.o.Timeout, t.address, reason(err), said)
}
