//go:build integration

package sim

import "time"

// oneWayLink has a firewall drop what one member sends to another.
func (s *site) oneWayLink() {
	from := s.leader(s.members)
	to := pick(s.random, without(s.members, from))
	if s.coin() {
		from, to = to, from
	}
	s.trace.add("%v does not reach %v", from, to)
	s.net.Cut(from.host, to.host)
	if s.coin() { // it must find its cluster over the other links
		s.halt(to)
		s.start(to)
	}
	s.awhile()
	s.mustAppend("while one link is cut", s.members...)
}

// largePackets gives the leader links that pass heartbeats, and lose the entries of large events.
func (s *site) largePackets() {
	const mtu = 1400
	leader, isBothWays := s.leader(s.members), s.coin()
	s.trace.add("the links of %v lose large packets", leader)
	for _, m := range without(s.members, leader) {
		s.net.LoseLarge(leader.host, m.host, mtu)
		if isBothWays {
			s.net.LoseLarge(m.host, leader.host, mtu)
		}
	}
	s.padding.Store(mtu)
	defer s.padding.Store(0)
	for range 2 {
		s.pass(s.between(time.Second, 5*time.Second))
		s.mustAppend("while one node's links lose large packets", s.members...)
	}
}
