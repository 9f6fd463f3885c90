package sim

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/firndb/firn/client"
)

// memberLimit is how long a change of the members may take, in the midst of
// everything else. What takes longer does not count, and is looked at again
// when all is mended.
const memberLimit = 2 * time.Minute

// change changes the members beside everything else that happens, and returns false
// where somebody does already.
func (c *cluster) change(random *rand.Rand, how func(*rand.Rand)) bool {
	if !c.changing.CompareAndSwap(false, true) {
		return false
	}
	random = rand.New(rand.NewPCG(random.Uint64(), 0))
	c.closing.Go(func() {
		defer c.changing.Store(false)
		how(random)
	})
	return true
}

// changeMembers adds a node where there are no more than at first, or else removes
// one, whichever that is, the leader included.
func (c *cluster) changeMembers(random *rand.Rand) {
	seats := c.nodes()
	if len(seats) <= c.o.Nodes {
		c.joined++
		s := c.add(fmt.Sprint("n", c.o.Nodes+c.joined))
		c.trace.add("%s joins", s.id)
		s.again()
		if c.awaitRole(s, "voter") {
			c.struck(Members)
		}
		return
	}
	if c.remove(seats[random.IntN(len(seats))]) {
		c.struck(Members)
	}
}

// remove removes a node, and ends it once it is no member any more.
func (c *cluster) remove(s *seat) bool {
	c.trace.add("%s is removed", s.id)
	for limit := time.Now().Add(memberLimit); time.Now().Before(limit) && c.over.Err() == nil; c.wait(200 * time.Millisecond) {
		c.trace.add("%s is removed: %v", s.id, c.operate((*client.Client).RemoveNode, s.id))
		if c.awaitRole(s, "") {
			c.drop(s)
			return true
		}
	}
	return false
}

// operate makes a call with a new client, as the command line does. The operator's
// has the addresses of the first nodes, which may all have been replaced.
func (c *cluster) operate(call func(*client.Client, context.Context, string) error, id string) error {
	db, err := c.dial("operator")
	if err != nil {
		return err
	}
	defer db.Close()
	ctx, cancel := context.WithTimeout(c.over, 5*time.Second)
	defer cancel()
	return call(db, ctx, id)
}

// loseDisk gives a node an empty disk, with which it is started as ever, at the worst
// moment: one of the others lags, and another one, which alone has all that was
// acknowledged, is cut off. The node must not take part: it would make a majority without
// knowing what it has acknowledged itself. After a while somebody does what it says when
// it ends, removes it, and lets it join under its old name.
func (c *cluster) loseDisk(s *seat, random *rand.Rand) {
	s.excuse(recovery + memberLimit)
	others := slices.DeleteFunc(slices.Clone(c.nodes()), func(o *seat) bool { return o == s })
	random.Shuffle(len(others), func(i, j int) { others[i], others[j] = others[j], others[i] })
	if random.IntN(2) == 0 && others[0].crash(0, random) { // it applies old changes of the members again
		others[0].again()
		c.wait(time.Duration(random.IntN(1000)) * time.Millisecond)
	}
	c.isolate(others[0])
	c.wait(time.Duration(random.IntN(2000)) * time.Millisecond)
	c.net.Heal()
	c.isolate(others[1])
	c.trace.add("%s loses its disk, %s is cut off", s.id, others[1].id)
	s.lose(func(*disk) *disk { return newDisk() })
	s.again()
	c.wait(time.Duration(1000+random.IntN(8000)) * time.Millisecond)
	c.net.Heal()
	for !c.remove(s) {
		if c.over.Err() != nil {
			return
		}
	}
	s = c.add(s.id)
	c.trace.add("%s joins again", s.id)
	s.again()
	if c.awaitRole(s, "voter") {
		c.struck(LostDisk)
	}
}

// awaitRole waits until a majority of the others says that a node has a role,
// "" for none. What a single one says may not be committed yet.
func (c *cluster) awaitRole(s *seat, role string) bool {
	limit := memberLimit
	if role == "" {
		limit = time.Second // asked again by the caller
	}
	for end := time.Now().Add(limit); time.Now().Before(end) && c.over.Err() == nil; c.wait(200 * time.Millisecond) {
		others, agree := 0, 0
		for _, o := range c.nodes() {
			if o == s {
				continue
			}
			others++
			if now, err := c.roleOf(s, o); err == nil && now == role {
				agree++
			}
		}
		if agree > (others+1)/2 {
			return true
		}
	}
	return false
}

// roleOf returns the role that one node says another has.
func (c *cluster) roleOf(s, asked *seat) (role string, err error) {
	ctx, cancel := context.WithTimeout(c.over, 500*time.Millisecond)
	defer cancel()
	status, err := c.operator.Status(ctx, asked.address())
	if err == nil && len(status.Nodes) == 0 {
		err = errNoMembers
	}
	for _, n := range status.Nodes {
		if n.ID == s.id {
			role = n.Role
		}
	}
	return role, err
}

var errNoMembers = errors.New("the node knows no members yet")
