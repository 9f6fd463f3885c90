package client

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/firndb/firn"
)

// Client is a connection to a cluster. It implements [firn.Store] and the other
// interfaces of package firn. It is safe for concurrent use.
type Client struct {
	// Set by Dial, then only read.
	o         Options
	addresses []string
	ctx       context.Context // ends when the client is closed
	cancel    context.CancelFunc

	cluster atomic.Pointer[firn.ID] // never nil; see cluster.go

	histories *histories              // read-only; see survey.go
	actedOn   atomic.Pointer[lineage] // never nil; see leaveOtherHistories

	leader atomic.Pointer[target] // where the leader was last known to be; nil: unknown
	turn   atomic.Uint32          // which address to ask first while the leader is unknown

	members atomic.Pointer[[]member] // see members.go
	recheck chan struct{}            // asks for the members now

	tokens tokens

	followed atomic.Uint32 // number of subscriptions that were started; they go to the nodes in turn

	mu      sync.Mutex
	nodes   map[string]*node // by address; includes addresses that only other nodes have named
	leaders []target         // the newest last
}

var _ firn.Store = (*Client)(nil)

// Dial connects to a cluster, given the addresses (host:port, separated by
// commas) of some or all of its nodes. It returns once one of them has
// completed the handshake. Otherwise the error says what each address answered.
// Its kind is ErrUnavailable, or that of the nodes' answers if they all have
// the same. With [Options].Outage, Dial can wait until a node answers.
//
// The client learns the other members, and uses them when these addresses fail.
// Dial also asks the other addresses for their cluster and its history. If one is
// silent, that takes a quarter of a second, or a second if it has accepted the connection,
// and at most half of [Options].Timeout or of the time until ctx's deadline.
func Dial(ctx context.Context, addresses string, o Options) (*Client, error) {
	o, err := o.withDefaults()
	if err != nil {
		return nil, err
	}
	list, err := parseAddresses(addresses)
	if err != nil {
		return nil, err
	}
	c := newClient(context.Background(), list, o)
	if err := c.reach(ctx); err != nil {
		c.Close()
		return nil, err
	}
	c.firstSurvey(ctx)
	go c.watchMembers()
	go c.watchHistories()
	return c, nil
}

func newClient(lifetime context.Context, addresses []string, o Options) *Client {
	c := &Client{o: o, addresses: addresses, nodes: make(map[string]*node), recheck: make(chan struct{}, 1)}
	c.ctx, c.cancel = context.WithCancel(lifetime)
	c.cluster.Store(new(o.ClusterID))
	c.histories = newHistories()
	c.actedOn.Store(c.lineage())
	return c
}

func parseAddresses(s string) ([]string, error) {
	var list []string
	for part := range strings.SplitSeq(s, ",") {
		address := strings.TrimSpace(part)
		if address == "" {
			continue
		}
		if _, port, err := net.SplitHostPort(address); err != nil || port == "" || strings.ContainsAny(address, "?#@") {
			return nil, firn.Errorf(firn.ErrInvalid, "the address %.80q is not of the form host:port", address)
		}
		list = append(list, address)
	}
	if len(list) == 0 {
		return nil, firn.Errorf(firn.ErrInvalid, "an address is required; use the host:port of one or more nodes, separated by commas")
	}
	return list, nil
}

// stagger is how long to wait for an address before the next one is tried at
// the same time.
const stagger = 200 * time.Millisecond

// reach connects to a node. If none answers, Options.Outage decides whether to
// try again.
func (c *Client) reach(ctx context.Context) error {
	var asked time.Time
	for {
		reasons := c.reachOne(ctx)
		if reasons == nil {
			return nil
		}
		err := noneAnswered(c.addresses, reasons)
		if c.o.Outage == nil || ctx.Err() != nil || refused(reasons) {
			return err
		}
		if now := time.Now(); asked.IsZero() || now.Sub(asked) >= c.o.Timeout {
			if !c.o.Outage(err) {
				return err
			}
			asked = now
		}
		select {
		case <-time.After(jittered(pauseMax)):
		case <-ctx.Done():
			return err
		}
	}
}

// refused reports whether most of the addresses gave an answer that a retry will
// not change, such as that the token is wrong. One alone may be another program's
// port, or a new node that does not know the users yet.
func refused(reasons []error) bool {
	final := 0
	for _, err := range reasons {
		if e := (*firn.Error)(nil); errors.As(err, &e) && e.Retry() == firn.RetryNo {
			final++
		}
	}
	return 2*final > len(reasons)
}

// reachOne connects to the addresses in order, each a little later than the
// previous one, until one answers. Otherwise it returns the error of each address.
func (c *Client) reachOne(ctx context.Context) []error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	type outcome struct {
		at  int
		err error
	}
	outcomes := make(chan outcome, len(c.addresses))
	reasons := make([]error, len(c.addresses))
	started, ended := 0, 0
	start := func() {
		at := started
		started++
		go func() {
			conn, err := c.node(c.addresses[at]).connect(ctx)
			if err == nil && !c.o.ClusterID.IsZero() {
				err = (&tries{client: c}).joinCluster(ctx, conn)
			}
			outcomes <- outcome{at, err}
		}()
	}
	start()
	next := time.NewTicker(stagger)
	defer next.Stop()
	for ended < len(c.addresses) {
		select {
		case o := <-outcomes:
			if o.err == nil {
				return nil
			}
			reasons[o.at] = o.err
			ended++
			if started < len(c.addresses) {
				start()
			}
		case <-next.C:
			if started < len(c.addresses) {
				start()
			}
		case <-ctx.Done():
			for i := range reasons {
				if reasons[i] == nil {
					reasons[i] = fmt.Errorf("no response: %w", context.Cause(ctx))
				}
			}
			return reasons
		}
	}
	return reasons
}

// noneAnswered joins the errors of all addresses. It lists addresses with the
// same error together.
func noneAnswered(addresses []string, reasons []error) error {
	if failed, ok := errors.AsType[*sourceError](reasons[0]); ok {
		return firn.Errorf(firn.ErrUnavailable, "%v", failed)
	}
	kind := firn.Kind(0)
	var whys []string
	saying := map[string][]string{} // by reason, the addresses
	refusal := map[string]bool{}
	for i, err := range reasons {
		why := reason(err)
		if saying[why] == nil {
			whys = append(whys, why)
		}
		saying[why] = append(saying[why], addresses[i])
		var e *firn.Error
		if !errors.As(err, &e) {
			e = &firn.Error{Kind: firn.ErrUnavailable}
		}
		refusal[why] = e.Kind == firn.ErrUnauthenticated && !errors.As(err, new(*untrusted))
		if kind == 0 {
			kind = e.Kind
		}
		if e.Kind != kind {
			kind = firn.ErrUnavailable
		}
	}
	// A refusal comes first, because the caller must act on it.
	var refusals, others []string
	for _, why := range whys {
		if at := strings.Join(saying[why], ", "); refusal[why] {
			refusals = append(refusals, why+" (refused by "+at+")")
		} else {
			others = append(others, at+": "+why)
		}
	}
	if len(refusals) > 0 {
		return firn.Errorf(kind, "%s", strings.Join(append(refusals, others...), "; "))
	}
	return firn.Errorf(kind, "no node could be reached: %s", strings.Join(others, "; "))
}

// Close closes all connections. Calls in flight fail.
func (c *Client) Close() error {
	c.cancel()
	c.mu.Lock()
	nodes := c.nodes
	c.nodes = make(map[string]*node)
	c.mu.Unlock()
	for _, n := range nodes {
		n.close()
	}
	return nil
}

func (c *Client) node(address string) *node {
	c.mu.Lock()
	defer c.mu.Unlock()
	n := c.nodes[address]
	if n == nil {
		n = &node{client: c, address: address}
		c.nodes[address] = n
	}
	return n
}

// others returns the nodes to ask about the one at this address: those at given
// addresses, the last known leaders, and the standbys.
func (c *Client) others(address string) (all []target) {
	c.mu.Lock()
	all = append(c.given(), c.leaders...)
	c.mu.Unlock()
	all = append(all, c.standbys()...)
	seen := map[string]bool{address: true}
	return slices.DeleteFunc(all, func(p target) bool {
		repeated := seen[p.address]
		seen[p.address] = true
		return repeated
	})
}

// leadersKept is how many former leaders the client remembers.
const leadersKept = 8

func (c *Client) leaderIs(leader target) {
	if known := c.leader.Load(); leader.address == "" || known != nil && *known == leader {
		return
	}
	if c.checkCluster(leader.store.cluster) != nil || !c.usesHistory(leader.store.history) {
		return
	}
	c.leader.Store(new(leader))
	c.mu.Lock()
	defer c.mu.Unlock()
	earlier := slices.DeleteFunc(c.leaders, func(p target) bool { return p.address == leader.address })
	c.leaders = append(earlier[max(0, len(earlier)-leadersKept):], leader)
}

// leaderIsNot forgets the leader if its address is this one.
func (c *Client) leaderIsNot(address string) {
	if known := c.leader.Load(); known != nil && known.address == address {
		if c.leader.CompareAndSwap(known, nil) {
			c.turn.Add(1)
		}
	}
}
