package continuous

import (
	"context"
	"io"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup"
	"github.com/firndb/firn/backup/bucket"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/internal/sleep"
)

// Options configure the continuous backup of one replica. All but Endpoint, TempDir and those of
// the archive are required.
type Options struct {
	Bucket   bucket.Bucket
	Endpoint string        // only for the status
	Every    time.Duration // between two uploads of the log
	Keep     time.Duration // how far back a restore must reach

	// The leader archives a layer whose last event is older than ArchiveAfter, or while the local
	// layers have more than ArchiveAbove bytes. With neither, the archive stays as large as it is.
	ArchiveAfter time.Duration
	ArchiveAbove int64
	ArchiveOff   bool // the leader has all archived layers brought back

	Node, Release string
	Engine        *engine.Engine
	TempDir       string
	Now           func() time.Time
	Logger        *slog.Logger

	// Erasures returns the store's erasures after the oldest n.
	Erasures func(ctx context.Context, n int) ([]firn.Erasure, error)
}

// Replica is what a backup needs of Raft, and of the node's files.
type Replica interface {
	Leadership() (term uint64, changed <-chan struct{}, err error)
	ReadIndex(ctx context.Context) error

	// Propose returns once an item is applied on this node. The error may be the item's refusal.
	Propose(ctx context.Context, item command.Item) error

	// Command returns the entry at an index of the Raft log. ok is false if it is no command.
	// The error is an ErrNotFound if the log no longer has it.
	Command(index uint64) (e engine.Entry, ok bool, err error)

	// Image returns a full copy of the store, without the bytes of some files.
	Image(ctx context.Context, held map[backup.Sum]int64) (io.ReadCloser, error)

	// Members returns the other members, with or without a vote.
	Members() []Member
}

// Backer is one node's part in the continuous backup. Every node keeps the entries that are not
// uploaded yet, because any may be the next leader. The leader uploads them.
type Backer struct {
	Options
	replica Replica
	stop    context.CancelFunc
	running sync.WaitGroup
	hurried chan struct{}

	mu         sync.Mutex
	report     report    // the newest one, own or another node's
	heard      time.Time // when a leader's report was last seen
	marks      []mark    // of the entries that are not uploaded
	sampled    time.Time
	hurryUntil time.Time
	lead       *lead // nil: this node does not lead

	// uploads are the objects that the store may yet accept, with their layers. They outlast a lead,
	// in case the node takes up the same term again.
	uploads     map[string]uint32
	uploadsTerm uint64

	answers                   answers
	moveTrouble, probeTrouble string
}

// mark is a state of the store at which an object of the log can end.
type mark struct {
	engine.Mark
	since time.Time // the earliest at which entries after the previous mark were applied
}

const marksMax = 4096

// New returns a node's part. It does nothing before Start.
func New(o Options) *Backer {
	now := o.Now()
	return &Backer{Options: o, hurried: make(chan struct{}, 1), sampled: now, heard: now, report: report{Status: Status{URL: o.Bucket.String()}}}
}

// Start begins the work in the background.
func (b *Backer) Start(r Replica) {
	ctx, stop := context.WithCancel(context.Background())
	b.replica, b.stop = r, stop
	b.running.Go(func() {
		for sleep.For(ctx, b.tick()) == nil {
			b.learn()
			b.sample()
		}
	})
	b.running.Go(func() { b.followLeadership(ctx) })
	b.running.Go(func() { b.repeat(ctx, &b.moveTrouble, b.moveLayers) })
	b.running.Go(func() { b.repeat(ctx, &b.probeTrouble, b.readProbe) })
}

// closeLasts is how long a leader that stops tries to upload what is left.
const closeLasts = 3 * time.Second

// Close ends the work. The replica must still be open.
func (b *Backer) Close() {
	if b.stop == nil {
		return
	}
	if l := b.leading(); l != nil {
		ctx, cancel := context.WithTimeout(context.Background(), closeLasts)
		defer cancel()
		if err := l.awaitUpload(ctx); err != nil {
			b.Logger.Warn("the bucket does not have the last entries yet", "reason", err)
		}
	}
	b.stop()
	b.running.Wait()
}

func (b *Backer) leading() *lead {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.lead
}

func (b *Backer) followLeadership(ctx context.Context) {
	for ctx.Err() == nil {
		term, changed, err := b.replica.Leadership()
		leading, resign := context.WithCancel(ctx)
		var work sync.WaitGroup
		if err == nil && term > 0 {
			work.Go(func() { b.newLead(term).run(leading) })
		}
		for same := true; same && ctx.Err() == nil; {
			select {
			case <-changed:
			case <-ctx.Done():
			case <-time.After(time.Second):
			}
			var now uint64
			now, changed, _ = b.replica.Leadership() // 0 with an error
			same = now == term
		}
		resign()
		work.Wait()
	}
}

// sample notes the state of the store, if it has changed.
func (b *Backer) sample() {
	b.mu.Lock()
	defer b.mu.Unlock()
	m, now := b.Engine.Mark(), b.Now()
	if m.Index > b.report.Uploaded && (len(b.marks) == 0 || m.Index > b.marks[len(b.marks)-1].Index) {
		b.marks = append(b.marks, mark{m, b.sampled})
	}
	if b.sampled = now; len(b.marks) > marksMax { // the bucket has long been away
		for i := range marksMax / 2 {
			b.marks[i] = mark{b.marks[2*i+1].Mark, b.marks[2*i].since}
		}
		b.marks = append(b.marks[:marksMax/2], b.marks[marksMax:]...)
	}
}

// forgetUploaded needs the lock.
func (b *Backer) forgetUploaded() {
	b.marks = slices.DeleteFunc(b.marks, func(m mark) bool { return m.Index <= b.report.Uploaded })
}

// KeepFrom returns the first entry that the Raft log is to keep, and whether it will be uploaded soon.
func (b *Backer) KeepFrom() (index uint64, soon bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	// The last entry that was uploaded shows a new leader whether the bucket has its log.
	return b.report.Uploaded, b.report.Trouble == ""
}

// Hurry makes a leader upload without its usual pause for a while, and abandon a base that it
// has begun. A purge needs both, since it removes the Raft log and waits for copies of the store.
func (b *Backer) Hurry() {
	b.hurry()
	if l := b.leading(); l != nil {
		l.abandonBase()
	}
}

func (b *Backer) hurry() {
	const lasts = 15 * time.Second
	b.mu.Lock()
	b.hurryUntil = time.Now().Add(lasts)
	b.mu.Unlock()
	wake(b.hurried)
}

func wake(c chan struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}
