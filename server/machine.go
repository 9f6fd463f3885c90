package server

import (
	"context"
	"errors"
	"io"
	"strconv"
	"sync"
	"sync/atomic"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/replication"
)

// machine connects the engine with replication: the two packages do not know
// each other.
type machine struct {
	*engine.Engine
	fs     vfs.FS
	before func()      // called before each Apply
	found  func(error) // called with damage that is found while an image is made
	engine string      // the engine's directory
	outbox string      // the directory of images that are being sent
	images atomic.Uint64

	sending func(to string) // see replication.Image; it may be nil

	sums     engine.TableSums // of the engine's tables; see tableSums
	loadSums sync.Once

	receiving  atomic.Bool // an image is being received
	offered    atomic.Bool // one was offered since keptTablesTask last looked
	distrusted atomic.Bool // see distrustTables
}

var (
	_ replication.Machine          = (*machine)(nil)
	_ replication.ProgressReporter = (*machine)(nil)
	_ replication.DiskReporter     = (*machine)(nil)
)

// Apply is [engine.Engine.Apply].
func (m *machine) Apply(entries []replication.Entry) ([][]command.Result, error) {
	m.before()
	own := make([]engine.Entry, len(entries))
	for i, e := range entries {
		own[i] = engine.Entry(e)
	}
	return m.Engine.Apply(own)
}

func (m *machine) tableSums() *engine.TableSums {
	m.loadSums.Do(func() { m.sums.Load(m.fs, engine.DataDir(m.fs, m.engine)) })
	return &m.sums
}

// Image returns an image of the engine's data. Its files are in a directory of
// their own, which is removed when Data is closed.
func (m *machine) Image(ctx context.Context) (*replication.Image, error) {
	out, err := m.image(ctx, engine.ImageOptions{})
	if err != nil {
		return nil, err
	}
	offer, err := engine.OfferImage(m.fs, out.dir, m.tableSums())
	if err != nil {
		return nil, errors.Join(err, out.Close())
	}
	return &replication.Image{
		Index: out.info.Index, Term: out.info.Term, Size: out.size, Data: out, Offer: offer.Message, Sending: m.sending,
		Omit: func(answer []byte) (int64, error) {
			omit, bytes, err := offer.Accept(answer)
			out.options.Omit = omit
			return out.size - bytes, err
		},
	}, nil
}

// image makes a checkpoint, to be read as an image with some options.
func (m *machine) image(ctx context.Context, o engine.ImageOptions) (_ *outgoing, err error) {
	o.Sums = m.tableSums()
	out := &outgoing{machine: m, options: o, dir: m.fs.PathJoin(m.outbox, strconv.FormatUint(m.images.Add(1), 10))}
	defer func() {
		if err != nil {
			m.report(err)
			_ = m.fs.RemoveAll(out.dir)
		}
	}()
	if err := m.fs.MkdirAll(m.outbox, 0o755); err != nil {
		return nil, err
	}
	if err := m.fs.RemoveAll(out.dir); err != nil {
		return nil, err
	}
	if out.info, err = m.Engine.Checkpoint(out.dir); err != nil {
		return nil, err
	}
	if out.size, err = engine.ImageBytes(m.fs, out.dir, out.info); err != nil {
		return nil, err
	}
	out.r, out.w = io.Pipe()
	out.stop = context.AfterFunc(ctx, func() { out.r.CloseWithError(context.Cause(ctx)) })
	return out, nil
}

func (m *machine) report(err error) {
	if errors.Is(err, firn.ErrDamaged) && !engine.FromArchive(err) && m.found != nil {
		m.found(err)
	}
}

// outgoing is the data of an image.
type outgoing struct {
	machine *machine
	dir     string // the checkpoint
	info    engine.ImageInfo
	size    int64               // of the whole image, even if the options leave out a part
	options engine.ImageOptions // may change until the first Read

	r       *io.PipeReader
	w       *io.PipeWriter
	stop    func() bool
	begin   sync.Once
	writing sync.WaitGroup
}

func (o *outgoing) Read(p []byte) (int, error) {
	o.begin.Do(func() { o.writing.Go(o.write) })
	return o.r.Read(p)
}

func (o *outgoing) write() {
	m := o.machine
	err := engine.WriteImage(m.fs, o.dir, o.info, o.options, o.w)
	m.report(err)
	_ = m.SaveTableSums(o.options.Sums) // without them, an image after the next start reads more
	o.w.CloseWithError(err)
}

func (o *outgoing) Close() error {
	err := o.r.Close()
	o.stop()
	o.begin.Do(func() {})
	o.writing.Wait()
	_ = o.machine.fs.RemoveAll(o.dir)
	return err
}
