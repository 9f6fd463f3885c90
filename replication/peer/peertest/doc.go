// Package peertest is a network in memory for tests of whole clusters, in one
// process and usually in one testing/synctest bubble.
//
//	sim := peertest.NewSim()
//	port, err := peer.Listen(peer.Options{Network: sim.Host("n1"), Addr: "n1:7410", …})
//	sim.Delay("n1", "n2", 5*time.Millisecond)
//	sim.Cut("n1", "n2")   // what n1 sends does not reach n2; both ways: sim.Part
//	sim.Heal()
//	sim.Break("n1", "n2") // connections are reset; sim.Crash("n1"): the host is gone
//
// To a program it behaves like TCP. Data sent over a cut link arrives, in
// order, once the link is healed. Dialling over a cut link blocks until the
// context ends. A write blocks while 256 KiB have been sent and not received.
// The name of a host is the part of its addresses before the colon. The network
// has no goroutines of its own, so a bubble ends when the program under test
// does.
//
// This package may change in any release.
package peertest
