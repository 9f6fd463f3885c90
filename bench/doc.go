// Package bench has the runner of all benchmarks, and the workloads of `firn bench`.
//
// # The runner
//
// A workload starts its servers in a [Runner.Scope], which stops them afterwards. It makes a
// [Contender] of each system. A contender makes one run: with a [Load] of clients, or as a piece
// of work that is done once ([Time]). A [Meter] adds the processor time. [Runner.Race] lets the
// contenders take turns, and prints their medians:
//
//	r.Scope(ctx, "head", func(ctx context.Context, r *bench.Runner) error {
//		node, err := r.StartFirn(ctx, bench.ClusterOptions{})
//		if err != nil {
//			return err
//		}
//		head := func(ctx context.Context, _ int) (int, error) {
//			_, _, err := node.Head(ctx, firn.Consistency{})
//			return 1, err
//		}
//		return r.Race(ctx, "head", bench.Contender{Name: "firn", Run: func(ctx context.Context, t bench.Turn) (bench.Measured, error) {
//			return bench.Load{Clients: 16, Duration: t.Duration}.Repeat(ctx, head)
//		}})
//	})
//
// A workload with other results than a [Score] calls [Plan.Compare], and adds its own to the [Table].
//
// # Stores
//
// [Run] measures any [firn.Store]. Before and after each run it measures a floor: what the same
// machine can do without a store.
//
//	err := bench.Run(ctx, store, bench.Options{Dir: dir}, func(r bench.Result) error {
//		return json.NewEncoder(os.Stdout).Encode(r)
//	})
//
// This package may change in any release.
//
// # Workloads
//
//   - append: one event per call, with an exact expected revision. After
//     [StreamEvents] events a client starts a new stream.
//
//   - batch: like append, with [BatchEvents] events per call.
//
//   - load: reads a whole stream and looks at id, type, revision, position,
//     time and data of every event. The stream is drawn from all streams of its
//     length in the store, including those of earlier runs. The result for
//     streams of StreamEvents events is called "load", for other lengths n
//     "load-n".
//
//   - scan: reads everything in global order, again and again. A latency is
//     that of [ScanEvents] consecutive events.
//
//   - category: follows a category from the beginning until it has caught up,
//     again and again. First "category", which has 99 of 100 streams written
//     here; then "category-rare" with the remaining one, whose events are
//     spread over the whole log.
//
//   - subscribe: first "catch-up", in which one client follows everything from
//     the beginning until it has caught up, again and again. Then "subscribe":
//     events are appended at a fixed rate, and all clients follow them. Each
//     delivery has a latency, measured from the time at which the event was due
//     to be appended.
//
//   - group: the clients consume a group that follows everything from the
//     beginning, and acknowledge many deliveries together. A latency is the
//     time from a delivery to its durable acknowledgement. The group is deleted
//     afterwards. A run ends early if nothing is left to deliver.
//
//   - mixed: 80 of 100 calls decide on an aggregate, as [aggregate.Repository]
//     does: they load the snapshot and the events after it, then append one
//     event at the exact revision, and try again if another client was faster.
//     15 calls are a read model that starts anywhere in the log and takes the
//     next 100 events of a category. 5 calls look into the past of a stream; of
//     four of these, two ask for a state, one for a diff and one for a blame.
//     The rates count calls, and each kind of call has its own percentiles. The
//     aggregates start with as many events as a finished stream has, and grow.
//
//   - interference: append, while another client reads everything again and
//     again. The result is the 99th percentile of the latencies, compared with
//     that of the same appends alone.
//
//   - cond-append, cond-batch: like append and batch, but the events have a tag,
//     and the condition is that no other event with it has come since the
//     client's last one. For a new tag that is a question about the whole log.
//
//   - tag-load: reads the events of a random tag; see [TagLayout].
//
//   - decide: loads a whole stream, appends one event at the revision that was
//     found, and tries again if another client was faster. The rates count
//     calls. It only runs if it is asked for by name.
//
//   - growth: fills the store to one size after another. At each size it
//     measures the filling, append, load, and how long the nodes take to start.
//     It only runs if it is asked for by name.
//
// In all workloads except subscribe and group, each client waits for the answer
// to a call before it makes the next one. With Options.Arrivals, calls arrive
// at a fixed rate instead: each call is due at a certain time, any free client
// makes it, and its latency starts when it was due. Calls that were due in a
// run but not started are reported separately and do not count as events, but
// their waiting time counts in the percentiles. The median latency is the one
// that is compared.
//
// The events' data differ from each other; see [Samples]. A failed call counts as an
// error, and so does an answer that the store should not give, such as another
// revision or a missing event.
//
// Streams that are read are written first, unless they exist: each in one go,
// or in a shape. Shape S has short streams that come and go, such as orders:
// 100 events each, 10,000 streams in progress at once. Shape D has long-lived
// streams, such as devices: 16 events each, 500,000 at once. Shape G is that of
// growth: 20 events each, 10,000 at once. The next event goes to a random
// stream among those in progress. Streams are drawn uniformly, or with a skew
// by Zipf's law. In a shape, load reads the streams that mixed and decide
// append to.
//
// [ViewOptions.Run] measures views and SQL. It compares them with PostgreSQL, not with
// a floor.
//
// # Floors
//
// A result by itself says more about the disk than about the store. So durable
// results are compared with a preallocated file that was written once before.
// One goroutine takes everything that waits, writes it with one pwrite, syncs
// it with one fdatasync, and wakes all who waited. There are as many clients as
// for the store, with the same records.
//
// Reads are compared with a TCP echo on loopback: the same number of clients, a
// small request, and an answer with as many bytes as the events' records. For a
// store on another machine this does not include the network.
//
// A category is compared with reading everything: its floor is the number of
// its events that a full read yields in the same time. So the ratio says how
// much sooner a client gets them. A delivery is compared with two syncs (the
// running one when the event arrives, and its own) and one round trip of the
// echo; here floor and ratio are latencies. Mixed is compared with the same
// mixture of round trips and synced writes. A group has no floor, because its
// consumers choose how many answers share a sync.
//
// A result is the median of several runs. Each run has a floor directly before
// it and one directly after it. If these differ by more than a fifth, something
// else has used the machine, and the run is repeated, up to three times.
package bench
