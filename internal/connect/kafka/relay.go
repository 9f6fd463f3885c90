// Package kafka sends the events of a consumer group to a Kafka topic, as CloudEvents.
//
// An event is acknowledged only after the brokers have confirmed it, and the group delivers
// a stream's next event only after that. So each stream has at most one record under way,
// and no retry can reorder it. The rate comes from sending many streams at once.
package kafka

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/internal/sleep"
)

const (
	answerWaitMax = 10 * time.Second // for a broker, before it counts as away
	noteEvery     = 10 * time.Second

	// hangUpsMax is how often brokers that have never answered may close the connection,
	// before that counts as a refusal.
	hangUpsMax = 3
)

// Relay sends the events of a group to a topic.
type Relay struct {
	DB     firn.Groups
	Group  string
	Target Target
	GiveUp time.Duration     // after the brokers were away for so long; 0: never
	Note   func(line string) // gets progress, outages and parked events; from many goroutines
	Logger *slog.Logger      // see client.HandleOptions

	sent, parked atomic.Uint64
}

// Run sends events until ctx ends, and then returns nil, or until Kafka or Firn refuses.
// While the brokers are away it holds no deliveries, so an outage of any length costs no
// attempts. Neither does a refusal.
func (r *Relay) Run(ctx context.Context) error {
	group, err := r.orderedGroup(ctx)
	if err != nil {
		if ctx.Err() != nil {
			return nil
		}
		return err
	}
	running, stop := context.WithCancelCause(ctx)
	var watching sync.WaitGroup
	watching.Go(func() { stop(r.watch(running)) })
	err = r.outlast(running, &group)
	if err == nil && ctx.Err() == nil {
		err = context.Cause(running)
	}
	stop(nil)
	watching.Wait()
	if err == nil || r.handled() > 0 {
		r.Note(r.counts())
	}
	return err
}

func (r *Relay) orderedGroup(ctx context.Context) (firn.Group, error) {
	info, err := r.DB.GroupInfo(ctx, r.Group)
	if err != nil {
		return firn.Group{}, err
	}
	return info.Group, checkOrdered(&info.Group)
}

func checkOrdered(g *firn.Group) error {
	if g.Unordered {
		return invalid("the group %s is unordered, so a stream's events could reach Kafka out of order; use a group without --unordered", g.Name)
	}
	return nil
}

func (r *Relay) handled() uint64 { return r.sent.Load() + r.parked.Load() }

func (r *Relay) counts() string {
	return fmt.Sprintf("topic %s: %d sent, %d parked", r.Target.Topic, r.sent.Load(), r.parked.Load())
}

// watch notes progress and lag while there is any, until ctx ends or the group is made unordered.
func (r *Relay) watch(ctx context.Context) error {
	var noted uint64
	for sleep.For(ctx, noteEvery) == nil {
		info, err := r.DB.GroupInfo(ctx, r.Group)
		if err != nil {
			continue // the consumer meets the same error, and knows whether to wait
		}
		if err := checkOrdered(&info.Group); err != nil {
			return err
		}
		if handled := r.handled(); handled != noted || info.Lag > 0 {
			noted = handled
			r.Note(fmt.Sprintf("%s; lag %d, %v", r.counts(), info.Lag, info.LagTime.Round(time.Second)))
		}
	}
	return nil
}

// outage is a run of failures without a success between them.
type outage struct {
	began, noted time.Time
	failures     int
}

var outageBackoff = sleep.Backoff{Min: 100 * time.Millisecond, Max: 5 * time.Second}

// outlast connects and forwards, again after each outage.
func (r *Relay) outlast(ctx context.Context, group *firn.Group) error {
	var (
		current outage
		reached bool // the brokers have answered at least once
		hangUps int
	)
	for {
		connecting, cancel := context.WithTimeout(ctx, answerWaitMax)
		p, err := connect(connecting, &r.Target)
		cancel()
		if err == nil {
			if p.compacted && !reached {
				r.Note(fmt.Sprintf("warning: the topic %s is compacted, so Kafka keeps only the last event of each stream", r.Target.Topic))
			}
			reached = true
			handled, began := r.handled(), time.Now()
			err = r.forward(ctx, p, group)
			p.close()
			if r.handled() > handled || time.Since(began) > 2*answerWaitMax {
				current = outage{}
			}
		}
		if ctx.Err() != nil {
			return nil
		}
		if !errors.As(err, new(*away)) {
			return err
		}
		if !reached && hungUp(err) {
			if hangUps++; hangUps == hangUpsMax {
				return firn.Errorf(firn.ErrUnauthenticated, "Kafka at %s closes each connection without responding; check what its listener expects: TLS (--kafka-tls, --kafka-cert), SASL (--kafka-sasl, and the right password), or neither", r.Target.Brokers)
			}
		}
		if err := r.wait(ctx, &current, err); err != nil {
			return err
		}
	}
}

// wait pauses before the next try, or gives up.
func (r *Relay) wait(ctx context.Context, o *outage, cause error) error {
	now := time.Now()
	if o.began.IsZero() {
		o.began = now
	}
	if r.GiveUp > 0 && now.Sub(o.began) >= r.GiveUp {
		return firn.Errorf(firn.ErrUnavailable, "Kafka at %s was unavailable for %v: %v; this does not count as a delivery attempt, so run the command again when it is back", r.Target.Brokers, r.GiveUp, cause)
	}
	if now.Sub(o.noted) >= time.Minute {
		o.noted = now
		r.Note(fmt.Sprintf("waiting for Kafka, which does not count as a delivery attempt: %v", cause))
	}
	o.failures++
	_ = sleep.For(ctx, outageBackoff.Pause(o.failures)) // the caller looks at ctx
	return nil
}

// forward is a consumer of the group until the first failure, at which it gives back all
// that the brokers have not confirmed.
func (r *Relay) forward(ctx context.Context, p *producer, group *firn.Group) error {
	o := client.HandleOptions{Parallel: int(group.InFlight), Batch: 1, Logger: r.Logger}
	return client.Handle(ctx, r.DB, r.Group, o, func(ctx context.Context, d firn.Delivery) error {
		// The end of a lease counts as an attempt, so half of it is kept for giving back.
		leaseEnd, _ := ctx.Deadline()
		wait := min(time.Until(leaseEnd)/2, answerWaitMax)
		ctx, cancel := context.WithTimeout(ctx, wait)
		defer cancel()
		e := &d.Event
		switch err := p.send(ctx, e); {
		case err == nil:
			r.sent.Add(1)
			return nil
		case tooLarge(err):
			r.parked.Add(1)
			reason := fmt.Errorf("too large for the Kafka topic %s, with %d bytes of data and %d of metadata; raise the topic's max.message.bytes and replay the event, or drop it", r.Target.Topic, len(e.Data), len(e.Metadata))
			r.Note(fmt.Sprintf("%s revision %d (position %d) is parked: %v", e.Stream, e.Revision, e.Position, reason))
			return client.Park(reason)
		case errors.Is(err, context.DeadlineExceeded):
			return client.Stop(&away{fmt.Errorf("no acknowledgement within %v; a broker is down or slow, or the topic has too few in-sync replicas", wait.Round(100*time.Millisecond))})
		default:
			return client.Stop(r.Target.explain(err))
		}
	})
}
