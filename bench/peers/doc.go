// Command peers runs the workloads of `firn bench` on the systems that people
// would otherwise choose, and on Firn itself, in one run on one machine.
//
//	./run                                               install what is needed, and make the table
//	./run --systems firn,jetstream --rows append-1      some of it
//
// Every system is made into a firn.Store as its own documentation advises it to be
// used for events (system.go; each file names the pages), and package bench
// drives that store: the same data, clients, checks, floors and latencies for all.
// UmaDB's calls are made by the Rust program in umadb/.
//
// Every server runs in a process of its own on this machine, with its data in --dir, and the
// systems take turns. A small store is started for its rows and removed afterwards; before that,
// all of it is read and compared with what was acknowledged (check.go). A large store is filled
// once and kept (run.go).
//
// It is a module of its own, so that users of Firn download none of this.
package main
