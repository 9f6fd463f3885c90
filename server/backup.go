package server

import (
	"context"
	"crypto/sha256"
	"errors"
	"io"
	"strings"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/internal/sleep"
	"github.com/firndb/firn/server/wire"
)

// Backup returns an image of this node's store; see [service.Guard.Backup].
func (h host) Backup(ctx context.Context, actor string, m *wire.Backup, read func(bytes uint64)) (size uint64, image io.ReadCloser, err error) {
	r, err := h.current()
	if err != nil {
		return 0, nil, err
	}
	if m.Object != nil && *m.Object != "" {
		return h.archivedObject(ctx, r, m)
	}
	held := make(map[[sha256.Size]byte]int64, len(m.Held))
	for _, file := range m.Held {
		held[file.Sum] = int64(file.Bytes)
	}
	taken := h.storeNow()
	out, err := r.images.pacedImage(ctx, held, m.Rate, read)
	if err != nil {
		return 0, nil, err
	}
	if out.hasArchive && m.Object == nil {
		_ = out.Close()
		return 0, nil, firn.Errorf(firn.ErrUnsupported, "the store has archived layers, which this client would leave out of its backup; use the nodes' release")
	}
	if !h.dir.copiedAt.IsZero() {
		out.info.Extra = backup.ExtraOfCopy(h.dir.copiedAt)
		if out.size, err = engine.ImageBytes(out.machine.fs, out.dir, out.info); err != nil {
			return 0, nil, errors.Join(err, out.Close())
		}
	}
	out.sent = func() { h.noteBackup(r, taken) }
	h.log.Info("taking a backup", "position", out.info.Head, "index", out.info.Index, "bytes", out.size, "actor", actor)
	return uint64(out.size), out, nil
}

// pacedImage is an image that can be closed while a read waits for its rate
// limit.
type pacedImage struct {
	*outgoing
	cancel context.CancelFunc
	sent   func() // called once it is read to its end; may be nil

	hasArchive bool
}

// pacedImage returns an image without the files that are held. It reads at most rate bytes a second.
func (m *machine) pacedImage(ctx context.Context, held map[[sha256.Size]byte]int64, rate uint64, read func(bytes uint64)) (*pacedImage, error) {
	ctx, cancel := context.WithCancel(ctx)
	pace, total := sleep.Pace{Context: ctx, Rate: rate}, uint64(0)
	out, objects, err := m.imageWithArchive(ctx, engine.ImageOptions{
		Held: held,
		Read: func(bytes int) error {
			total += uint64(bytes)
			read(total)
			return pace.Read(bytes)
		},
	})
	if err != nil {
		cancel()
		return nil, err
	}
	image := &pacedImage{outgoing: out, cancel: cancel, hasArchive: len(objects) > 0}
	if image.hasArchive {
		if err := out.addArchivedList(objects); err != nil {
			return nil, errors.Join(err, image.Close())
		}
	}
	return image, nil
}

func (i *pacedImage) Read(p []byte) (int, error) {
	n, err := i.outgoing.Read(p)
	if err == io.EOF && i.sent != nil {
		i.sent()
		i.sent = nil
	}
	return n, err
}

func (i *pacedImage) Close() error {
	i.cancel()
	return i.outgoing.Close()
}

// noteBackup remembers that a whole backup was sent. Whether its receiver has kept it, no node knows.
func (n *Node) noteBackup(r *replica, taken time.Time) {
	r.raft.NoteBackup(taken)
	n.notingBackup.Lock()
	defer n.notingBackup.Unlock()
	if err := n.dir.replace(lastBackupFile, []byte(taken.UTC().Format(time.RFC3339Nano)+"\n")); err != nil {
		n.log.Warn("the time of the backup could not be saved", "error", err)
	}
}

// lastBackup returns the time that noteBackup has saved; zero if there is none that can be read.
func (d *dataDir) lastBackup() (taken time.Time) {
	f, err := d.fs.Open(d.sub(lastBackupFile))
	if err != nil {
		return taken
	}
	defer f.Close()
	text, _ := io.ReadAll(io.LimitReader(f, 64))
	taken, _ = time.Parse(time.RFC3339Nano, strings.TrimSpace(string(text)))
	return taken
}
