package continuous

import (
	"context"
	"errors"
	"io"
	"slices"
	"strings"
	"sync"

	"golang.org/x/sync/errgroup"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup/bucket"
	"github.com/firndb/firn/internal/diskfs"
)

// Rekey changes the encryption of all histories under a prefix, in place. Names and contents stay the
// same, and each object is replaced whole. So nodes that have both keys continue meanwhile, and an
// interrupted run can be repeated.
type Rekey struct {
	From, To bucket.Bucket // the same prefix, with the keys that read it and the one that it is to have
	TempDir  string
	Progress func(objects int) // may be called concurrently
}

// Rekeyed counts the objects of one pass.
type Rekeyed struct {
	Objects   int
	Rewritten int
	Left      int      // that To does not open
	Faults    []string // why some of those cannot be rewritten
}

const rekeyFaultsMax = 20

// Count opens every object, and changes nothing.
func (r *Rekey) Count(ctx context.Context) (Rekeyed, error) {
	return (&rekeyPass{Rekey: r}).run(ctx)
}

// Rewrite rewrites every object that To does not open. It then counts again, because a node may
// still have written with another key.
func (r *Rekey) Rewrite(ctx context.Context) (Rekeyed, error) {
	done, err := (&rekeyPass{Rekey: r, writes: true}).run(ctx)
	if err != nil || done.Rewritten == 0 || done.Left > 0 {
		return done, err
	}
	after, err := r.Count(ctx)
	after.Rewritten = done.Rewritten
	return after, err
}

type rekeyPass struct {
	*Rekey
	writes bool

	mu   sync.Mutex
	done Rekeyed
}

// run takes the markers last, so that a node with only the new key is refused until the rest is done.
// It leaves claims, notices, receipts and end markers alone: only their names are read, and a deleted
// one must never come back.
func (p *rekeyPass) run(ctx context.Context) (Rekeyed, error) {
	if err := p.visitAll(ctx, "", func(name string) bool { return isInFolder(name, dataDirs...) || isInFolder(name, holdsDir) }); err != nil {
		return p.done, err
	}
	if err := p.visitAll(ctx, historiesDir, func(name string) bool { _, ok := parseHistory(name); return ok }); err != nil {
		return p.done, err
	}
	if p.done.Objects == 0 {
		return p.done, errNoBackups(p.To)
	}
	slices.Sort(p.done.Faults)
	return p.done, nil
}

func (p *rekeyPass) visitAll(ctx context.Context, prefix string, isChosen func(name string) bool) error {
	g, ctx := errgroup.WithContext(ctx)
	g.SetLimit(opensAtOnce)
	for o, err := range p.To.List(ctx, prefix, "") {
		if err != nil {
			g.Go(func() error { return err })
			break
		}
		if isChosen(o.Name) {
			g.Go(func() error { return p.visit(ctx, o) })
		}
	}
	return g.Wait()
}

func (p *rekeyPass) visit(ctx context.Context, o bucket.Object) error {
	name := o.Name
	err := checkKey(ctx, p.To, name)
	isOld := needsRekey(o, err)
	if isOld && p.writes {
		err = p.rewrite(ctx, o)
	} else if isOld {
		err = checkKey(ctx, p.From, name)
	}
	if errors.Is(err, firn.ErrNotFound) { // it has expired since the listing
		return nil
	}
	if err != nil && !isFault(err) {
		return err
	}
	p.Progress(p.count(isOld, err))
	return nil
}

// needsRekey interprets the error of opening an object with the new key. To a key, a store's empty
// plain file looks like a truncated encrypted one.
func needsRekey(o bucket.Object, err error) bool {
	return bucket.IsKeyError(err) || o.Bytes == 0 && errors.Is(err, firn.ErrDamaged)
}

// count records an object, and returns their number.
func (p *rekeyPass) count(isOld bool, fault error) int {
	p.mu.Lock()
	defer p.mu.Unlock()
	switch {
	case fault != nil:
		p.done.Left++
		if len(p.done.Faults) < rekeyFaultsMax {
			p.done.Faults = append(p.done.Faults, fault.Error())
		}
	case isOld && p.writes:
		p.done.Rewritten++
	case isOld:
		p.done.Left++
	}
	p.done.Objects++
	return p.done.Objects
}

func (p *rekeyPass) rewrite(ctx context.Context, o bucket.Object) error {
	name := o.Name
	content, err := p.From.Get(ctx, name)
	if err != nil {
		return err
	}
	defer content.Close()
	spool, err := diskfs.NewScratch(p.TempDir)
	if err != nil {
		return err
	}
	defer spool.Close()
	size, err := io.Copy(spool, content)
	if err != nil {
		return err
	}
	if strings.HasPrefix(name, historiesDir) {
		h, _ := parseHistory(name)
		if err := keepBegun(ctx, p.To, h.ID); err != nil {
			return err
		}
	}
	// An object that was deleted during the download must not come back.
	if err := checkKey(ctx, p.To, name); !needsRekey(o, err) {
		return err
	}
	return p.To.Put(ctx, name, spool.File, size)
}
