package restore

import (
	"context"
	"fmt"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup"
	"github.com/firndb/firn/backup/bucket"
	"github.com/firndb/firn/backup/continuous"
	"github.com/firndb/firn/internal/restore/target"
	"github.com/firndb/firn/server"
)

// Source is where the backups are.
type Source struct {
	Bucket  bucket.Bucket // nil: they are in Dir
	Dir     string
	History string // an id or its beginning; "": a bucket's only history, or that of a directory's newest backup
}

// Options say what to restore. Only To is required.
type Options struct {
	To     string     // the data directory; empty or missing
	Backup string     // "": the best one for At
	At     firn.Point // zero: the end
	Copy   bool       // see [server.RestoreOptions]
	Layers Layers

	Erasures     []firn.Erasure // in addition to those beside the backups
	SkipErasures []string       // ids, streams or subjects

	SkipRevocations       []string // NAME of a user, role:NAME or history:ID
	SkipAllRevocations    bool     // for a store that nobody will serve
	AddLaterAdmins        bool
	IgnoreLostRevocations bool // continue if a later backup cannot be read

	// DryRun finds Plan.End even if that takes a replay of the log, which Run would repeat.
	DryRun bool

	Progress func(stage string) func(done, total uint64)
	Notify   func(note string) // gets the notes that arise during Run
}

// Layers says what happens to the archived layers in a bucket. Those in a directory are always copied.
type Layers int

// The choices for archived layers. The last two are for a trial whose store is deleted.
const (
	HoldLayers Layers = iota // they stay in the bucket, which keeps them for the restored store
	CopyLayers               // to the disk
	OpenLayers               // to check their sizes and the key
	ReadLayers               // to check every event
)

// Plan is how a store will be restored.
type Plan struct {
	Base   *backup.Manifest
	Groups *backup.Manifest // the older backup from whose progress groups continue; nil: none
	Log    *continuous.Plan // nil for a directory
	Layers Layers

	At  firn.Point        // to which the store is cut back; zero: it is not
	End *continuous.Point // the last event that is restored; nil: only Run can tell

	EndUnproved bool // the bucket has no marker that would show a lost end of its log

	Erasures    Erasures
	Revocations []server.Revocation // complete only for a dry run

	Faults  []string // corruption that does not stop this restore
	Notes   []string // what the operator should know before Run
	Refusal error    // why Run needs other Erasures or SkipErasures; nil: no reason is known

	options Options
	storage backup.Storage
	place   *backup.Place // nil for a bucket
	bucket  bucket.Bucket

	laterAccess []server.LaterAccess
}

// NewPlan chooses the backup, the log and the erasures, and refuses what cannot work.
func NewPlan(ctx context.Context, from Source, o Options) (*Plan, error) {
	to, err := target.Resolve(o.To)
	if err != nil {
		return nil, err
	}
	p := &Plan{options: o, bucket: from.Bucket}
	if from.Bucket != nil {
		err = p.chooseInBucket(ctx, from)
	} else {
		err = p.chooseInDirectory(ctx, from)
	}
	if err != nil {
		return nil, err
	}
	for _, e := range p.Erasures.Repeated {
		if err := server.CheckErasure(&e.Erasure); err != nil {
			return nil, err
		}
	}
	if free, isKnown := to.FreeBytes(); isKnown {
		if err := p.checkSpace(free); err != nil {
			return nil, err
		}
	}
	if err := p.findEnd(ctx); err != nil {
		return nil, err
	}
	return p, nil
}

// checkSpace refuses only what is certain. The log and the layers have other sizes on the disk.
func (p *Plan) checkSpace(free int64) error {
	needed := p.Base.StoreBytes()
	if needed > free {
		return firn.Errorf(firn.ErrNoSpace, "the backup %s is %d bytes, but the disk of %s has %d free; free disk space, or choose another disk", p.Base.Name, needed, p.options.To, free)
	}
	if p.Log != nil {
		needed += p.Log.LogBytes
	}
	if p.Layers == CopyLayers {
		for _, layer := range p.Base.Archived {
			needed += layer.Bytes
		}
	}
	if needed > free {
		p.notef("warning: with the log and the archived layers, the restore needs about %d bytes, and the disk of %s has %d free", needed, p.options.To, free)
	}
	return nil
}

// LogObjects returns the number of log objects that are replayed.
func (p *Plan) LogObjects() int {
	if p.Log == nil {
		return 0
	}
	return p.Log.LogObjects
}

// note adds a note, unless it is empty.
func (p *Plan) note(text string) {
	if text != "" {
		p.Notes = append(p.Notes, text)
	}
}

func (p *Plan) notef(format string, args ...any) { p.note(fmt.Sprintf(format, args...)) }

func (p *Plan) progress(stage string) func(done, total uint64) {
	if p.options.Progress == nil {
		return func(_, _ uint64) {}
	}
	return p.options.Progress(stage)
}
