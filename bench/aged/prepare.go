package aged

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/firndb/firn"
	"github.com/firndb/firn/bench"
)

const (
	fillBatch    = 4000
	backlogGroup = "backlog" // has not handled any cart
)

// prepared is a stopped store. The workloads run on copies of it.
type prepared struct {
	log   *eventLog
	worn  bool
	dir   string
	token string // of its administrator
}

// prepare creates a store in a directory, unless an earlier run has kept it there.
func (o *Options) prepare(ctx context.Context, r *bench.Runner, dir string, log *eventLog, worn bool) (prepared, error) {
	dir = filepath.Join(dir, fmt.Sprint("aged-", len(log.events)))
	token, filled, err := loadToken(dir)
	if err != nil {
		return prepared{}, err
	}
	young := prepared{log: log, dir: filepath.Join(dir, "young"), token: token}
	err = o.create(ctx, r, young, nil, func(n *node) error { return n.fill(ctx, filled, token) })
	if err != nil || !worn {
		return young, err
	}
	p := prepared{log: log, worn: true, dir: filepath.Join(dir, "worn"), token: token}
	return p, o.create(ctx, r, p, &young, func(n *node) error { return n.wearOut(ctx) })
}

// loadToken returns the token of the stores in a directory, and when it was created.
func loadToken(dir string) (string, time.Time, error) {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return "", time.Time{}, err
	}
	path := filepath.Join(dir, "token")
	info, err := os.Stat(path)
	if errors.Is(err, fs.ErrNotExist) {
		token := firn.NewToken()
		return token, time.Now(), os.WriteFile(path, []byte(token), 0o600)
	}
	if err != nil {
		return "", time.Time{}, err
	}
	if time.Since(info.ModTime()) > stableFor-day {
		return "", time.Time{}, firn.Errorf(firn.ErrInvalid, "the stores in %s are from %s, and more of their events are expiring; delete that directory",
			dir, info.ModTime().Format(time.DateOnly))
	}
	token, err := os.ReadFile(path)
	return string(token), info.ModTime(), err
}

// create changes an empty store, or a copy of base. Only a finished store gets its name.
func (o *Options) create(ctx context.Context, r *bench.Runner, p prepared, base *prepared, change func(*node) error) error {
	if _, err := os.Stat(p.dir); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	o.Progress("preparing the store " + storeName(len(p.log.events), p.worn))
	dir, token := filepath.Join(r.Dir, "unfinished"), ""
	if base != nil {
		token = base.token
		if err := copyStore(base.dir, dir); err != nil {
			return err
		}
	}
	n, err := startNode(ctx, r, dir, token, newModel(p.log, false))
	if err != nil {
		return err
	}
	if _, err := n.db.Usage(ctx); err != nil {
		return err
	}
	if err := change(n); err != nil {
		return err
	}
	if err := n.db.Stop(); err != nil {
		return err
	}
	return os.Rename(dir, p.dir)
}

// fill makes an empty store the young one.
func (n *node) fill(ctx context.Context, now time.Time, token string) error {
	if err := n.appendLog(ctx, now); err != nil {
		return err
	}
	personal := []byte("upcaster: personal\npersonal:\n")
	for _, name := range append([]string{rareType}, eventTypes...) {
		personal = fmt.Appendf(personal, "  - {type: %s, subject: customer, replace: {/name: \"\"}}\n", name)
	}
	if _, err := n.db.Define(ctx, firn.UpcasterDefinition, "personal", personal, firn.None); err != nil {
		return err
	}
	if _, err := n.db.CreateGroup(ctx, firn.Group{Name: backlogGroup, Category: "cart"}); err != nil {
		return err
	}
	if err := waitUntilIdle(ctx, n); err != nil {
		return err
	}
	return n.db.CreateAdmin(ctx, token)
}

// appendLog generates each batch while the node stores the previous one.
func (n *node) appendLog(ctx context.Context, now time.Time) error {
	appending, ctx := errgroup.WithContext(ctx)
	appending.SetLimit(1)
	for from := 0; from < len(n.events) && ctx.Err() == nil; from += fillBatch {
		count := min(fillBatch, len(n.events)-from)
		times, writes := make([]time.Time, count), make([]firn.Write, count)
		for i := range count {
			times[i] = n.timeOf(from+i, now)
			writes[i] = firn.Write{Stream: n.events[from+i].stream.name(), Drafts: []firn.Draft{n.draft(from + i)}}
		}
		appending.Go(func() error {
			_, err := n.db.AppendHistory(ctx, times, writes...)
			return err
		})
	}
	return appending.Wait()
}

func (n *node) createReader(ctx context.Context, name string) error {
	return n.db.CreateUser(ctx, name, firn.NewToken(), firn.UserChange{Role: firn.RoleRead})
}
