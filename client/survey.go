package client

import (
	"context"
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/sleep"
)

// A survey asks all given addresses for their history, and lets the lineage decide. Dial makes the
// first, and later ones run in the background. A call waits for one only if a node has shown a
// history that may change the choice.

const (
	surveyEvery = 5 * time.Second
	surveyLimit = 2 * time.Second // for an address to answer

	// surveyGrace is how long Dial waits for the other addresses, once it knows its cluster.
	surveyGrace = 250 * time.Millisecond

	// surveyPatience replaces it for an address that has accepted the connection. A restored node is
	// often busy, or in another region.
	surveyPatience = time.Second
)

// histories is what a client knows about the histories of its cluster. The clients of
// [Client.WithToken] share it.
type histories struct {
	choice   atomic.Pointer[lineage] // never nil; written under mu
	doubt    atomic.Bool             // a given address has shown news since the last decision
	mismatch atomic.Bool             // one has shown another history since the last decision

	mu      sync.Mutex
	asked   time.Time     // when the last survey ended
	running chan struct{} // closed when the survey ends; nil: none is running
}

func newHistories() *histories {
	h := new(histories)
	h.choice.Store(new(lineage))
	return h
}

// conflictError refuses a change while two unrelated histories answer.
type conflictError struct{ error }

func (e conflictError) Unwrap() error { return e.error }

func (c *Client) lineage() *lineage { return c.histories.choice.Load() }

// usesHistory reports whether a history is the client's, or one of the two is unknown.
func (c *Client) usesHistory(history firn.ID) bool {
	own := c.lineage().own
	return own.IsZero() || history.IsZero() || own == history
}

// noteHistory takes what the node at an address has shown. A client without a history adopts it.
func (c *Client) noteHistory(address string, history firn.ID) {
	h := c.histories
	switch choice := h.choice.Load(); {
	case history.IsZero() || history == choice.own:
	case choice.own.IsZero():
		h.mu.Lock()
		h.choice.CompareAndSwap(choice, &lineage{own: history, seen: []firn.ID{history}})
		h.mu.Unlock()
		c.noteHistory(address, history)
	case !c.isGiven(address):
	case choice.isNews(history):
		h.doubt.Store(true)
	default:
		h.mismatch.Store(true)
	}
}

// joinHistory returns an error unless a call may use the connection. A call for one address may
// reach any history.
func (t *tries) joinHistory(ctx context.Context, conn *conn) error {
	c, found := t.client, conn.store.Load().history
	if t.pinned == "" || c.isGiven(t.address) {
		c.noteHistory(t.address, found)
	}
	mayChange := c.histories.doubt.Load() || !c.usesHistory(found) && c.isSurveyDue()
	if mayChange && t.pinned == "" {
		select {
		case <-c.startSurvey():
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	switch began := t.began.history; {
	case t.pinned == "" && !c.usesHistory(found):
		return c.lineage().refusal(found)
	case found.IsZero():
		return nil
	case !began.IsZero() && began != found:
		return firn.Errorf(firn.ErrOtherHistory, "the call began in history %v, but the cluster has history %v now; it was restored or recovered, so start again, and rebuild any read model of the old history", began, found)
	}
	t.began.history = found
	return nil
}

// checkConflict returns an error if no change may be sent.
func (t *tries) checkConflict() error {
	if conflict := t.client.lineage().conflict; conflict != "" && t.pinned == "" {
		return conflictError{firn.Errorf(firn.ErrUnavailable, "%s", conflict)}
	}
	return nil
}

// watchHistories makes the surveys that are due, until the client is closed.
func (c *Client) watchHistories() {
	for sleep.For(c.ctx, surveyEvery/5) == nil {
		if c.isSurveyDue() {
			<-c.startSurvey()
		}
	}
}

// isSurveyDue is false for a client whose only address shows its history.
func (c *Client) isSurveyDue() bool {
	h := c.histories
	hasOthers := len(c.addresses) > 1 || c.storeOfConnection(c.addresses[0]) == nil // it may be using a member
	h.mu.Lock()
	defer h.mu.Unlock()
	isNeeded := hasOthers || h.mismatch.Load() || h.choice.Load().conflict != ""
	return h.doubt.Load() || isNeeded && time.Since(h.asked) >= surveyEvery
}

// startSurvey starts a survey unless one is running. The channel is closed when it has ended.
func (c *Client) startSurvey() <-chan struct{} {
	h := c.histories
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.running != nil {
		return h.running
	}
	ended := make(chan struct{})
	h.running = ended
	go func() {
		c.decideHistory(h, c.askGiven())
		h.mu.Lock()
		h.running = nil
		h.mu.Unlock()
		close(ended)
	}()
	return ended
}

// poll is a question to several addresses for their stores.
type poll struct {
	addresses []string
	stores    []store // zero: no answer, so far
	answers   chan pollAnswer
	pending   []string // the addresses that have neither answered nor failed
}

type pollAnswer struct {
	at    int
	store store
}

// askGiven spares an address that is connected a handshake. Unless there is doubt, it does the same
// for a member that the cluster reports as up: no other node can be listening there.
func (c *Client) askGiven() *poll {
	h := c.histories
	isCalm := !h.doubt.Load() && !h.mismatch.Load()
	return c.startPoll(c.addresses, func(address string) *store {
		if s := c.storeOfConnection(address); s != nil && !s.cluster.IsZero() {
			return s
		}
		for _, m := range c.knownMembers() {
			if isCalm && m.address == address && time.Since(m.upAt) < c.o.KeepAlive {
				return &m.store
			}
		}
		return nil
	})
}

// storeOfConnection returns nil if the address is not connected.
func (c *Client) storeOfConnection(address string) *store {
	if conn := c.node(address).usable(); conn != nil {
		return conn.store.Load()
	}
	return nil
}

// startPoll asks the addresses for which known returns nil.
func (c *Client) startPoll(addresses []string, known func(address string) *store) *poll {
	p := &poll{addresses: addresses, stores: make([]store, len(addresses)), answers: make(chan pollAnswer, len(addresses))}
	for at, address := range addresses {
		if s := known(address); s != nil {
			p.stores[at] = *s
			continue
		}
		p.pending = append(p.pending, address)
		go func() { p.answers <- pollAnswer{at, c.storeShownAt(address)} }()
	}
	return p
}

// storeShownAt returns the store that an address shows, or zero. It keeps no connection.
func (c *Client) storeShownAt(address string) store {
	conn, err := c.openWithToken(address)
	if other, ok := errors.AsType[*otherCluster](err); ok {
		return store{cluster: other.found}
	}
	if refusal, ok := errors.AsType[*refusedHello](err); ok {
		return refusal.store
	}
	if err != nil {
		return store{}
	}
	conn.fail(errLeft)
	return *conn.store.Load()
}

// await takes answers until all have come, the time has passed, or enough returns true.
func (p *poll) await(ctx context.Context, limit time.Duration, enough func() bool) {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	for len(p.pending) > 0 && (enough == nil || !enough()) {
		select {
		case answer := <-p.answers:
			p.stores[answer.at] = answer.store
			at := slices.Index(p.pending, p.addresses[answer.at])
			p.pending = slices.Delete(p.pending, at, at+1)
		case <-ctx.Done():
			return
		}
	}
}

// sightings returns the histories of a cluster that the addresses have shown so far.
func (p *poll) sightings(cluster firn.ID) (shown []sighting) {
	for at, s := range p.stores {
		if s.cluster == cluster && !s.history.IsZero() {
			shown = append(shown, sighting{p.addresses[at], s.history})
		}
	}
	return shown
}

// firstSurvey chooses the cluster, unless it is given, and the history. It leaves half of the time
// to the caller's next call.
func (c *Client) firstSurvey(ctx context.Context) {
	limit := c.o.Timeout
	if deadline, ok := ctx.Deadline(); ok {
		limit = min(limit, time.Until(deadline))
	}
	ctx, cancel := context.WithTimeout(ctx, limit/2)
	defer cancel()
	h, p := c.histories, c.startPoll(c.addresses, c.storeOfConnection)
	began := time.Now()
	if c.o.ClusterID.IsZero() {
		c.chooseCluster(ctx, p)
	}
	p.await(ctx, surveyGrace-time.Since(began), nil)
	p.await(ctx, surveyPatience-time.Since(began), func() bool {
		return !slices.ContainsFunc(p.pending, func(address string) bool { return c.node(address).hasAccepted.Load() })
	})
	for at, address := range c.addresses {
		c.node(address).warnOfOtherCluster(c.checkCluster(p.stores[at].cluster))
	}
	if len(distinct(p.sightings(c.ClusterID()))) > 1 { // a third may replace both
		p.await(ctx, surveyLimit-time.Since(began), nil)
	}
	c.applySurvey(h, p.sightings(c.ClusterID()))
	for _, address := range c.addresses {
		if conn := c.node(address).usable(); conn != nil && c.checkCluster(conn.store.Load().cluster) != nil {
			conn.retire()
		} else if conn != nil {
			conn.noteLeader()
		} else if n := c.node(address); isTokenRefusal(n.failure()) {
			n.forgetFailure() // the next refusal shows the history
		}
	}
	if len(p.pending) > 0 {
		go func() {
			p.await(c.ctx, surveyLimit, nil)
			for _, s := range p.sightings(c.ClusterID()) {
				c.noteHistory(s.address, s.history)
			}
		}()
	}
}

// decideHistory completes a survey. Before the client leaves its history, it also asks the members.
func (c *Client) decideHistory(h *histories, p *poll) {
	cluster := c.ClusterID()
	p.await(c.ctx, surveyLimit, func() bool {
		if slices.ContainsFunc(distinct(p.sightings(cluster)), h.choice.Load().isNews) {
			h.doubt.Store(true) // calls wait for the other answers
		}
		return false
	})
	shown, own := p.sightings(cluster), h.choice.Load().own
	if len(shown) > 0 && !slices.Contains(distinct(shown), own) {
		var addresses []string
		for _, m := range c.knownMembers() {
			if !c.isGiven(m.address) {
				addresses = append(addresses, m.address)
			}
		}
		members := c.startPoll(addresses, c.storeOfConnection)
		members.await(c.ctx, surveyLimit, nil)
		shown = append(shown, slices.DeleteFunc(members.sightings(cluster), func(s sighting) bool { return s.history != own })...)
	}
	if c.ctx.Err() == nil { // else the answers are incomplete
		c.applySurvey(h, shown)
	}
}

func (c *Client) applySurvey(h *histories, shown []sighting) {
	h.mu.Lock()
	next, warning := h.choice.Load().decide(c.addresses, shown)
	h.choice.Store(&next)
	h.asked = time.Now()
	h.doubt.Store(false)
	h.mismatch.Store(false)
	h.mu.Unlock()
	c.leaveOtherHistories()
	if warning != "" {
		c.o.Warn(warning)
	}
}

var errHistoryLeft = errors.New("the client has found another history of the cluster")

// leaveOtherHistories acts on a new choice, which another user's client may have made. It closes
// the connections to other histories, and so ends their subscriptions. When a conflict begins it
// closes all, because consumers acknowledge over theirs.
func (c *Client) leaveOtherHistories() {
	choice := c.lineage()
	before := c.actedOn.Swap(choice)
	conflictBegins := choice.conflict != "" && before.conflict == ""
	if choice.own == before.own && !conflictBegins {
		return
	}
	if leader := c.leader.Load(); leader != nil && !c.usesHistory(leader.store.history) {
		c.leader.CompareAndSwap(leader, nil)
	}
	if members := c.knownMembers(); len(members) > 0 && !c.usesHistory(members[0].store.history) {
		c.members.Store(nil)
	}
	for _, n := range c.Connected() {
		if conn := c.node(n.Address).usable(); conn != nil && (conflictBegins || !c.usesHistory(conn.store.Load().history)) {
			conn.fail(&lostError{n.Address, errHistoryLeft})
		}
	}
}
