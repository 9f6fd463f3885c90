package bench

import (
	"context"
	"iter"
	"math/rand/v2"

	"golang.org/x/sync/errgroup"

	"github.com/firndb/firn"
)

// fillClients write the streams that are to be read and are not there.
const fillClients = 16

// Layout is how streams come to lie in the store: so many of them are written to
// at once, an event here and an event there.
type Layout struct {
	Alive  int // streams at once; fewer where there are not as many. 0: each is written in one go.
	Length int // events of each
}

// Shapes are the layouts that have names: S, of short streams that come and go, such as orders; D,
// of streams that all live on, such as devices or accounts; G, of yet shorter ones,
// of which a growing store soon has a million.
var Shapes = map[string]Layout{
	"S": {Alive: 10_000, Length: 100},
	"D": {Alive: 500_000, Length: 16},
	"G": {Alive: 10_000, Length: 20},
}

// Order yields the number of each event's stream, which is drawn from those that are alive, and
// the event's revision. A finished stream makes room for the next one. It is the same each time.
func (l Layout) Order(streams int) iter.Seq2[int, firn.Revision] {
	return func(yield func(int, firn.Revision) bool) {
		random := rand.New(rand.NewPCG(3, 0))
		revisions := make([]firn.Revision, streams)
		var alive []int
		for begun := 0; begun < streams || len(alive) > 0; {
			for ; begun < streams && len(alive) < max(l.Alive, 1); begun++ {
				alive = append(alive, begun)
			}
			i := random.IntN(len(alive))
			stream := alive[i]
			if !yield(stream, revisions[stream]) {
				return
			}
			if revisions[stream]++; int(revisions[stream]) == l.Length {
				alive[i], alive = alive[len(alive)-1], alive[:len(alive)-1]
			}
		}
	}
}

// Fill writes new streams, [BatchEvents] events at a time. It tells progress how many it has sent.
func (l Layout) Fill(ctx context.Context, store firn.Store, names []string, data *Samples, progress func(events int)) error {
	clients, running := errgroup.WithContext(ctx)
	clients.SetLimit(fillClients)
	var batch []firn.Write
	events := 0
	for stream := range l.Order(len(names)) {
		if len(batch) == 0 || batch[len(batch)-1].Stream != names[stream] {
			batch = append(batch, firn.To(names[stream], firn.Any))
		}
		w := &batch[len(batch)-1]
		// Batches overtake each other, so only a whole stream can expect a revision.
		if w.Drafts = append(w.Drafts, firn.Draft{Type: EventType, Data: data.Next()}); len(w.Drafts) == l.Length {
			w.Expect = firn.None
		}
		if events++; events%BatchEvents > 0 && events < len(names)*l.Length {
			continue
		}
		writes := batch
		clients.Go(func() error {
			_, err := store.Append(running, writes...)
			return err
		})
		if batch = nil; running.Err() != nil {
			break
		}
		progress(events)
	}
	if err := clients.Wait(); err != nil {
		return err
	}
	return ctx.Err()
}
