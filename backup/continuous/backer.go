package continuous

import (
	"context"
	"io"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/semaphore"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup"
	"github.com/firndb/firn/backup/bucket"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/internal/sleep"
	"github.com/firndb/firn/internal/task"
)

// Options configure the continuous backup of one replica. All but Endpoint, Provider, TempDir and those of
// the archive are required.
type Options struct {
	Bucket    bucket.Bucket
	Endpoint  string // only for the status
	Encrypted bool
	Every     time.Duration // between two uploads of the log
	Keep      time.Duration // how far back a restore must reach
	Provider  Provider

	// Flags are those of the node. The fields above are its earlier ones while a change that would end
	// the backups waits for its confirmation.
	Flags Settings

	// IsUnchecked says that this node has founded its cluster, or may do so, and could not ask the
	// bucket for an earlier one.
	IsUnchecked bool

	// The leader archives a layer whose last event is older than ArchiveAfter, or while the local
	// layers have more than ArchiveAbove bytes. With neither, the archive stays as large as it is.
	ArchiveAfter time.Duration
	ArchiveAbove int64
	ArchiveOff   bool // the leader has all archived layers brought back

	// BeforeArchive is called before each attempt to archive a local layer.
	BeforeArchive func(context.Context, engine.LayerInfo)

	// BlocksAppends reports whether appends have lately failed, because this node cannot read the archive.
	BlocksAppends func() bool

	Node, Release string
	Engine        *engine.Engine
	Dir           string    // of the node, absolute
	CopiedAt      time.Time // when the node first started on a copy of a directory; zero: it knows of no copying
	TempDir       string
	Now           func() time.Time
	Logger        *slog.Logger
	Tasks         *task.Runner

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

// env is what all parts of a backer use. It does not change after Start.
type env struct {
	Options
	replica Replica
	started time.Time
}

// tick is how often a node looks for work.
func (e *env) tick() time.Duration { return min(e.Every, time.Second) }

const retryMax = 5 * time.Second

// retry is the backoff of the archive's tasks.
func (e *env) retry() sleep.Backoff { return sleep.Backoff{Min: 2 * e.tick(), Max: retryMax} }

// Backer is one node's part in the continuous backup. Every node keeps the entries that are not
// uploaded yet, because any may be the next leader. The leader uploads them.
type Backer struct {
	*env
	responder *responder
	stop      context.CancelFunc
	running   sync.WaitGroup
	hurried   chan struct{}

	turn *semaphore.Weighted // is held by a lead, or by a takeover between two

	// uploads outlast a lead, in case the node takes up the same term again. Only runLead uses this field.
	uploads *uploads

	others   atomic.Pointer[otherHistories] // as last listed; nil: never
	replaced atomic.Pointer[replacement]    // as last listed

	hasTriedToOpen, hasOpened atomic.Bool // see tryToOpen

	logged []string // the warnings that wait for a confirmation; only trackProgress uses it

	mu         sync.Mutex // may be taken while a lead's mu is held, never the other way round
	report     report     // the newest one, own or another node's
	heard      time.Time  // when a leader's report was last seen
	marks      []mark     // of the entries that are not uploaded
	sampled    time.Time
	hurryUntil time.Time
	lead       *lead // nil: this node does not lead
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
	b := &Backer{env: &env{Options: o, started: now}, hurried: make(chan struct{}, 1), sampled: now, heard: now, report: report{Status: Status{URL: o.Bucket.String()}}}
	b.replaced.Store(&replacement{})
	b.turn = semaphore.NewWeighted(1)
	b.responder = &responder{env: b.env, requests: b.requests}
	return b
}

// Start begins the work in the background.
func (b *Backer) Start(r Replica) {
	ctx, stop := context.WithCancel(context.Background())
	b.replica, b.stop = r, stop
	tasks := append(b.responder.tasks(),
		// Replica task: Tracks which log entries are not yet in the bucket.
		task.Task{Name: "backup-progress", Delay: b.tick(), Step: b.trackProgress},
		// Replica task: Lists the other histories in the bucket, and looks whether one has claimed it.
		// If it fails: The status and erasures do not name them.
		task.Task{Name: "backup-histories", Step: b.watchOthers, Retry: sleep.Backoff{Min: b.claimsEvery(), Max: b.tailEvery()}, Warning: "the histories in the bucket cannot be listed"},
		// Replica task: Starts and stops the `term` tasks of the backup and the archive.
		// If it fails: Those tasks do not run.
		task.WhileLeading("backup-leadership", r, b.runTerm),
	)
	b.running.Go(func() { b.Tasks.Run(ctx, task.Replica, tasks...) })
}

func (b *Backer) trackProgress(context.Context) (task.Next, error) {
	b.learn()
	b.sample()
	b.logUnconfirmed()
	b.reportBlockedAppends()
	return task.After(b.tick()), nil
}

// reportBlockedAppends lets every node warn of what only the leader sees.
func (b *Backer) reportBlockedAppends() {
	l := b.leading()
	if l == nil || b.BlocksAppends == nil {
		return
	}
	if blocks := b.BlocksAppends(); blocks != b.newestReport().Archive.BlocksAppends {
		l.publish(func(r *report) { r.Archive.BlocksAppends = blocks })
	}
}

// closeLasts is how long a leader that stops tries to upload what is left.
const closeLasts = 3 * time.Second

// Close ends the work. The replica must still be open.
func (b *Backer) Close() {
	if b.stop == nil {
		return
	}
	l := b.leading()
	if l != nil {
		ctx, cancel := context.WithTimeout(context.Background(), closeLasts)
		defer cancel()
		if err := l.awaitUpload(ctx); err != nil {
			b.Logger.Warn("the bucket does not have the last entries yet", "reason", err)
		}
	}
	b.stop()
	b.running.Wait()
	// This entry is not uploaded, or the bucket would refuse a snapshot of the disk that has all events.
	if l != nil && l.hasBegun() && l.location.isUnsaved() {
		ctx, cancel := context.WithTimeout(context.Background(), time.Second)
		defer cancel()
		l.location.save(ctx)
	}
}

func (b *Backer) leading() *lead {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.lead
}

// runTerm does a leader's work until ctx ends.
func (b *Backer) runTerm(ctx context.Context, term uint64) {
	for b.turn.Acquire(ctx, 1) == nil {
		b.runLead(ctx, term)
		b.turn.Release(1)
	}
}

func (b *Backer) runLead(ctx context.Context, term uint64) {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	if b.uploads == nil || b.uploads.term != term {
		b.uploads = &uploads{term: term, layers: map[string]uint32{}}
	}
	b.learn()
	owner, fenced := newOwner(b.env, term, b.newestReport().Uploaded), *b.env
	l := &lead{env: &fenced, backer: b, owner: owner, stop: stop, term: term, uploads: b.uploads, woken: make(chan struct{}, 1), drops: make(chan chan error), ended: make(chan struct{})}
	fenced.Bucket = bucket.Fenced(b.Bucket, l.permit)
	l.location = newLocation(l)
	owner.location = l.location
	defer close(l.ended)
	l.publish(func(r *report) { b.lead, r.Trouble, r.Archive, r.Requests = l, "", ArchiveStatus{}, requests{} })
	defer l.publish(func(*report) { b.lead = nil })
	l.run(ctx)
}

// betweenLeads stops the leader's tasks, does some work, and lets them start again.
func (b *Backer) betweenLeads(ctx context.Context, work func(context.Context) error) error {
	acquired := make(chan error, 1)
	go func() { acquired <- b.turn.Acquire(ctx, 1) }()
	for {
		select {
		case err := <-acquired:
			if err != nil {
				return err
			}
			defer b.turn.Release(1)
			return work(ctx)
		case <-time.After(hurriedPause):
			if l := b.leading(); l != nil {
				l.stop()
			}
		}
	}
}

// publish changes the report as the leader of a term. edit runs under the lock.
func (b *Backer) publish(term uint64, edit func(*report)) {
	b.mu.Lock()
	defer b.mu.Unlock()
	edit(&b.report)
	b.report.Term = term
	b.report.Serial++
	b.forgetUploaded()
}

func (b *Backer) newestReport() report {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.report
}

func (b *Backer) requests() requests { return b.newestReport().Requests }

// pending returns the marks that are not uploaded, and whether somebody waits for that.
func (b *Backer) pending() (marks []mark, hurried bool) {
	b.sample()
	b.mu.Lock()
	defer b.mu.Unlock()
	return slices.Clone(b.marks), time.Now().Before(b.hurryUntil)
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
