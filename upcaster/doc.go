// Package upcaster converts old events to today's shape when they are read. An
// upcaster is a list of steps. Each step converts the events of one type and
// schema version to the next version, or to another type. Stored events never
// change: when an upcaster is removed, readers see the stored shape again.
//
//	d, err := upcaster.Parse(yaml, firn.DecimalNumbers) // declared steps; docs/guides/upcasters.md
//	r, err := upcaster.NewRegistry(d, …)                // all definitions that are in force
//	changed, err := r.Upcast(ctx, &event)               // at each read
//
// A [Registry] is safe for concurrent use. When a definition changes, a new one
// is made. [Registry.For] returns the [Rules] of one category.
//
// If an upcaster fails, nothing is lost: the error is an [*Error] that says in
// which step, where and why, and the event is left as it was stored.
//
// [Functions] are upcasters written in Go, for the client. They may also turn
// one event into several, or into none. A [Report] tries an upcaster on a whole
// history before it is put to use. [Schema] is a JSON Schema that validates
// events when they are appended.
//
// Only what the manual shows, and the types that it mentions, is promised. The rest of this
// package may change in any release.
package upcaster
