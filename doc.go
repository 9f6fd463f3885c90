// Package firn holds the API types of Firn, an event-sourcing database: streams
// and events, expectations and queries, errors, and [Store]. An embedded node,
// a running node and the Go client all implement [Store].
//
// The package imports only the standard library and does no I/O, except that
// [Memory] returns a store in memory, for tests.
//
// # The model
//
// A [Draft] is an event that a caller wants to append. Once the log has
// accepted it, it is an [Event], with a [Revision] in its stream (0, 1, 2 …)
// and a [Position] in the whole store (1, 2, 3 …). Both are assigned without
// gaps. The head is the last position that readers may see.
//
//	db, err := client.Dial(ctx, "127.0.0.1:7400", client.Options{})
//	done, err := db.Append(ctx, firn.To("order-42", firn.None, firn.Draft{
//		Type: "OrderPlaced",
//		Data: []byte(`{"total": 100.10}`),
//	}))
//	for event, err := range db.Read(ctx, firn.Query{Stream: "order-42"}) {
//		if err != nil { … }
//		…
//	}
//
// # What a caller may rely on
//
// When Append returns without an error, the events are synced to disk at a
// majority of the nodes. When it returns an [Error], [Error.Retry] says whether
// a retry is safe because nothing was done ([RetrySafe]), safe only with the
// same ids because the outcome is unknown ([RetrySameIDs]), or useless
// ([RetryNo]).
//
// What the manual and this comment show is promised, with the types that it mentions. Other names,
// such as the checks that stores share, may change in any release.
package firn
