package issuers

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/firndb/firn/internal/task"
)

// Issuers are the identity providers that a node trusts. It is safe for concurrent use.
type Issuers struct {
	// Set by New, then only read.
	ctx      context.Context // ends all fetches
	path     string
	now      func() time.Time
	log      *slog.Logger
	onChange func()
	wake     chan struct{} // of the task, which then fetches new issuers' keys, or reports a recovery

	file       atomic.Pointer[file]
	generation atomic.Uint64 // grows after the file or a provider's keys have changed
	cache      cache
	reloading  sync.Mutex
}

// New returns the issuers of a file. There are none before [Issuers.Reload]. onChange is called
// when tokens that were valid may no longer be.
func New(ctx context.Context, path string, now func() time.Time, log *slog.Logger, onChange func()) *Issuers {
	s := &Issuers{ctx: ctx, path: path, now: now, log: log, onChange: onChange, wake: make(chan struct{}, 1)}
	s.file.Store(&file{})
	return s
}

// Check returns what is wrong with an issuers file, or else its warnings. It uses no network.
func Check(path string) (warnings []string, _ error) {
	f, err := readFile(path)
	if err != nil {
		return nil, err
	}
	return f.warnings, nil
}

// Reload reads the file. After an error, its previous content stays in force. It waits for no provider.
func (s *Issuers) Reload() error {
	s.reloading.Lock()
	defer s.reloading.Unlock()
	f, err := readFile(s.path)
	if err != nil {
		return err
	}
	for _, is := range f.all {
		is.provider = s.providerFor(is.source)
		is.provider.outdate()
	}
	s.file.Store(f)
	s.changed()
	s.log.Info("the issuers file was read", "issuers", f.names())
	for _, warning := range f.warnings {
		s.log.Warn(warning)
	}
	return nil
}

// providerFor keeps what the node has fetched, as far as it comes from the same place.
func (s *Issuers) providerFor(from source) *provider {
	before := s.file.Load().find(from.name)
	if before != nil && before.source == from {
		return before.provider
	}
	p := &provider{source: from, owner: s, client: from.newClient()}
	if before != nil && before.hasSameKeysAs(&from) {
		p.inherit(before.provider)
	}
	return p
}

func (s *Issuers) changed() {
	s.generation.Add(1)
	s.onChange()
	select {
	case s.wake <- struct{}{}:
	default:
	}
}

// Warnings returns those of the file. They name issuers and users, so they are only for operators.
func (s *Issuers) Warnings() []string { return slices.Clone(s.file.Load().warnings) }

// Digest is equal on nodes that turn the same tokens into the same actors.
func (s *Issuers) Digest() string { return s.file.Load().digest }

// Users returns the users that the file names, and for each whether its callers get a tenant.
// The map must not be changed.
func (s *Issuers) Users() map[string]bool { return s.file.Load().tenants }

// AllowsEmail reports whether the file names a user, and all its entries have allow-email.
func (s *Issuers) AllowsEmail(user string) bool { return s.file.Load().allowsEmail[user] }

// retryEvery is how often an unreachable provider is asked when no caller needs it.
const retryEvery = 10 * time.Second

// Task keeps the providers' keys up to date.
func (s *Issuers) Task() task.Task {
	// Node task: Fetches the signing keys of identity providers.
	// If it fails: Known keys stay valid [for a limited time](../reference/issuers.md#signing-keys).
	return task.Task{Name: "issuers", Step: s.refresh, Warning: "cannot fetch the keys of an identity provider; its tokens work only with keys that this node fetched in the last 24 hours"}
}

func (s *Issuers) refresh(ctx context.Context) (task.Next, error) {
	all := s.file.Load().all
	failures := make([]error, len(all))
	var fetches sync.WaitGroup
	for i, is := range all {
		fetches.Go(func() { failures[i] = is.provider.refresh(ctx) })
	}
	fetches.Wait()
	return task.On(s.wake).OrAfter(retryEvery), errors.Join(failures...)
}
