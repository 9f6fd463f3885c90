// Package client is the Go client of Firn. [Client] is a [firn.Store] over TCP.
//
//	db, err := client.Dial(ctx, "10.0.0.1:7400,10.0.0.2:7400,10.0.0.3:7400", client.Options{})
//	if err != nil { … }
//	defer db.Close()
//	done, err := db.Append(ctx, firn.To("order-42", firn.None, firn.Draft{Type: "OrderPlaced", Data: data}))
//
// A Client is safe for concurrent use; a program needs only one. It opens one
// connection to each node when it first needs it, and sends the calls of all
// goroutines over it without waiting for answers in between.
//
// Package client/aggregate loads a stream, decides and appends. Package
// client/projection keeps tables in a SQL database up to date.
//
// # Which node answers
//
// Appends, other changes and linearizable reads go to the leader, which the
// client finds by itself. Local reads go to the first reachable address in the
// list given to [Dial], so put a node near the reader first, such as a read
// replica. Subscriptions go to the followers in turn; see [Client.Subscribe].
//
// # Members
//
// The client asks a node for the members of the cluster once a second, also while
// it is idle, so it keeps working after all nodes were replaced. The addresses
// given to [Dial] come first, because those that the members advertise may be
// unreachable behind a proxy. When the given ones fail, the client connects to
// the members in the background, and calls use those that answer. It sends no call
// to a learned address, or to a leader, that belongs to another cluster or
// history than the node that named it.
//
// # Staying with one cluster
//
// The client uses only nodes that show the id of its cluster: [Options].ClusterID, or
// else the id that most addresses showed to [Dial]. A restore keeps that id. While all
// addresses lead to another cluster, calls fail with firn.ErrUnavailable, as in an outage.
// A test that makes its store again needs a new client.
//
// # Retries
//
// The client retries a call that failed without effect, or whose connection was
// lost, on any node that can answer, until the context ends or
// [Options].Timeout has passed. All attempts of an append use the same event
// ids, so the store recognises a retry and stores the events once.
//
// The caller gets firn.ErrUnknown if an attempt got no answer, and then the time ran
// out, or a retry was refused for a reason that says nothing about that attempt, such
// as a lost permission. The error has the ids with which the append can be retried
// safely at any later time.
//
// If a read loses its connection, it continues after the last event that it
// yielded; a local read does so only on the same node. A load, a read of one stream
// and a read with Match and Mark end with firn.ErrConflict if events were removed in
// between, so that the rest may not fit. A subscription continues on any node that
// answers.
//
// # Consumer groups
//
// [Client.Consume] joins a consumer group. [Handle] is the usual way to use it:
// it calls a function for each event and settles the event according to the
// result. If the leader is lost, the consumer continues at the next one.
// [Client.WaitFor] waits until a group has handled the events that were just
// appended.
//
// # Goroutines
//
// Each connection has two goroutines. One reads; the other keeps the connection
// alive and fails calls that have waited too long. One more for each client learns
// the members. [Client.Close] ends them.
//
// # Dependencies
//
// The package imports the API types, the protocol, the record format, the
// standard library and a MessagePack library. A program that uses it does not
// compile the storage engine or the replication.
package client
