// Package isolation is `firn bench isolation`. One user, acme, floods a node, while another, bolt,
// makes small calls. It reports how long those wait.
//
//	run.go       the options, and how a flood is measured
//	node.go      the node and its users
//	floods.go    what acme does; multiplied.go has more
//	probes.go    what bolt does
//	ledger.go    the fold with constraints, and its events
//	result.go    the results
//
// This package may change in any release.
package isolation
