package continuous

import (
	"context"
	"encoding/json"
	"errors"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/planted"
	"github.com/firndb/firn/internal/sleep"
)

// Member is another member of the cluster, as this node knows it.
type Member struct {
	ID     string
	Up     bool
	Report json.RawMessage // what its [Backer.Report] has returned; nil: it is down, or has no bucket
}

// requests are what the leader asks of all members for the archive's sake.
type requests struct {
	// Probe is an object to read: the manifest of the leader's newest base. A URL does not show
	// that two nodes reach the same bucket.
	Probe string `json:"probe,omitempty"`

	// Settle is an index. A member has settled it once it needs no object that was retired by then,
	// and would need none after a crash.
	Settle uint64 `json:"settle,omitempty"`
}

// answers are one member's answers to the requests. A release without the archive gives none.
type answers struct {
	Read    string `json:"read,omitempty"`
	Settled uint64 `json:"settled,omitempty"`
}

// tick is how often a node looks for work.
func (b *Backer) tick() time.Duration { return min(b.Every, time.Second) }

// repeat does one job of every node until ctx ends, and keeps its trouble for the status.
func (b *Backer) repeat(ctx context.Context, trouble *string, job func(context.Context) error) {
	for pause := b.tick(); sleep.For(ctx, pause) == nil; {
		text := ""
		if err := job(ctx); err != nil && ctx.Err() == nil {
			text, pause = err.Error(), longer(pause, retryMax)
		} else {
			pause = b.tick()
		}
		b.mu.Lock()
		before := *trouble
		*trouble = text
		b.mu.Unlock()
		if text != "" && before == "" {
			b.Logger.Warn("this node has trouble with the archive", "error", text)
		}
	}
}

func (b *Backer) asked() (requests, answers) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.report.Requests, b.answers
}

// moveLayers drops archived layers or brings them back, and then settles what the leader asks for.
func (b *Backer) moveLayers(ctx context.Context) error {
	if err := b.Engine.MoveLayers(ctx); err != nil {
		return err
	}
	asked, answered := b.asked()
	if applied, _ := b.Engine.Applied(); asked.Settle <= answered.Settled || applied < asked.Settle {
		return nil
	}
	if archive := b.Engine.Archive(); archive.Dropped > archive.Layers {
		return nil
	}
	if _, _, err := b.Engine.Flush(); err != nil {
		return err
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	b.answers.Settled = asked.Settle
	return nil
}

func (b *Backer) readProbe(ctx context.Context) error {
	asked, answered := b.asked()
	if asked.Probe == "" || asked.Probe == answered.Read {
		return nil
	}
	r, err := b.Bucket.Get(ctx, asked.Probe) // which, unlike GetRange, notices a missing key
	if errors.Is(err, firn.ErrNotFound) {
		return firn.Errorf(firn.ErrUnavailable, "%v, which the leader has written; all nodes must reach the same bucket", err)
	} else if err != nil {
		return err
	}
	b.mu.Lock()
	b.answers.Read = asked.Probe
	b.mu.Unlock()
	return r.Close()
}

// announceProbe returns the object that all members are to read; "" while there is no base.
func (l *lead) announceProbe() (probe string) {
	if bases := l.knownBases(); len(bases) > 0 {
		probe = l.store.baseName(bases[len(bases)-1])
	}
	if asked, _ := l.asked(); asked.Probe != probe {
		l.change(func() { l.report.Requests.Probe = probe })
	}
	return probe
}

func (m *Member) answers() answers {
	var r report
	_ = json.Unmarshal(m.Report, &r) // without a report there are no answers
	return r.Answers
}

// checkReaders returns an error unless the members have read the probe. Only the first layer waits
// for those that are down: later, one lost node must not fill the disks of the others.
func (l *lead) checkReaders(probe string, isFirst bool) error {
	for _, m := range l.replica.Members() {
		switch {
		case planted.Is(planted.MembersNotAsked):
		case !m.Up && isFirst:
			return firn.Errorf(firn.ErrUnavailable, "archiving begins once every member has read the bucket, and %s is down; start it, or remove it", m.ID)
		case m.Up && m.answers().Read != probe:
			return firn.Errorf(firn.ErrUnavailable, "no layer is archived, because the member %s has not read the bucket; give it this release and the same --bucket, credentials and key", m.ID)
		}
	}
	return nil
}

// unsettled asks all members to settle an index, and returns one that has not; "" if all have.
func (l *lead) unsettled(index uint64) (id string) {
	asked, own := l.asked()
	if asked.Settle < index {
		l.change(func() { l.report.Requests.Settle = index })
	}
	if own.Settled < index {
		return l.Node
	}
	for _, m := range l.replica.Members() {
		if m.answers().Settled < index && !planted.Is(planted.DeletedForMember) {
			return m.ID
		}
	}
	return ""
}
