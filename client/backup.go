package client

import (
	"context"
	"io"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/wire"
)

// BackupOptions configure [Client.Backup].
type BackupOptions struct {
	Held  []wire.HeldFile // files that the caller already has; their content is left out
	Rate  uint64          // most bytes per second that the node reads; 0: no limit
	Local bool            // back up what the node has applied, without asking the leader

	// Progress is called with the number of bytes that the node has read from its
	// disk, several times a second while nothing arrives: the node also reads the
	// files in Held, to recognise them. It is called by Backup and by reads of the
	// image. Default: nothing.
	Progress func(bytes uint64)
}

// Backup asks a node for an image of its store and passes it to take while it
// arrives: the node, the size of the whole image (including omitted files),
// and the bytes. The node is the one at address, or for "" any one, preferably
// not the leader.
//
// The image has everything that was acknowledged before the call, unless
// o.Local is set. The node deletes the image when take returns. An interrupted
// backup cannot be resumed; take a new one.
func (c *Client) Backup(ctx context.Context, address string, o BackupOptions, take func(from Node, bytes uint64, image io.Reader) error) error {
	return c.backup(ctx, address, "", o, take)
}

// BackupObject is like Backup for one of the archived objects that an image lists. The node reads it
// from its bucket. o.Held is ignored.
func (c *Client) BackupObject(ctx context.Context, address, name string, o BackupOptions, take func(object io.Reader) error) error {
	if name == "" {
		return firn.Errorf(firn.ErrInvalid, "an archived object needs a name")
	}
	o.Held = nil
	return c.backup(ctx, address, name, o, func(_ Node, _ uint64, object io.Reader) error { return take(object) })
}

func (c *Client) backup(ctx context.Context, address, object string, o BackupOptions, take func(Node, uint64, io.Reader) error) error {
	t := c.newTries(true, address)
	t.spread = address == ""
	if o.Progress == nil {
		o.Progress = func(uint64) {}
	}
	m := wire.Backup{Held: o.Held, Rate: o.Rate, Local: o.Local, Credit: c.o.credit(wire.KindBackup), Object: &object}
	body := wire.AppendBody(nil, &m)
	for {
		f, bytes, err := beginBackup(ctx, &t, body, o.Progress)
		if err == nil {
			defer f.end()
			return take(nodeOf(t.address, f.conn), bytes, &imageReader{ctx: ctx, tries: &t, flow: f, progress: o.Progress})
		}
		if !t.again(ctx, err) {
			return t.failure(ctx, err, &request{})
		}
	}
}

// beginBackup makes one attempt. It returns when the node has the image ready.
func beginBackup(ctx context.Context, t *tries, body []byte, progress func(uint64)) (*flow, uint64, error) {
	f, err := t.begin(ctx, wire.KindBackup, body)
	if err != nil {
		return nil, 0, err
	}
	got, err := f.next(ctx, t.deadline)
	for err == nil && got.kind == wire.KindProgress {
		t.progress()
		if err = report(got, progress); err == nil {
			got, err = f.next(ctx, t.deadline)
		}
	}
	if err == nil {
		var begins wire.BackupBegins
		if got.kind != wire.KindBackupBegins {
			err = firn.Errorf(firn.ErrInternal, "unexpected %v frame at the start of a backup", got.kind)
		} else if err = wire.ParseInto(&begins, got.body); err == nil {
			return f, begins.Bytes, nil
		}
	}
	f.end()
	return nil, 0, err
}

// report passes on what a Progress frame says.
func report(f frame, progress func(bytes uint64)) error {
	var m wire.Progress
	err := wire.ParseInto(&m, f.body)
	if err == nil {
		progress(m.Done)
	}
	return err
}

// imageReader reads the bytes of an image from its frames.
type imageReader struct {
	ctx      context.Context
	tries    *tries
	flow     *flow
	progress func(bytes uint64)
	rest     []byte
	err      error
}

func (r *imageReader) Read(p []byte) (int, error) {
	for len(r.rest) == 0 && r.err == nil {
		r.tries.progress() // the time that the reader takes does not count
		var got frame
		if got, r.err = r.flow.next(r.ctx, r.tries.deadline); r.err != nil {
			r.err = r.tries.failure(r.ctx, r.err, &request{})
			break
		}
		switch got.kind {
		case wire.KindEnd:
			r.err = io.EOF
		case wire.KindProgress:
			r.err = report(got, r.progress)
		case wire.KindBackupPart:
			var m wire.BackupPart
			r.err = wire.ParseInto(&m, got.body)
			r.rest = m.Part
		default:
			r.err = firn.Errorf(firn.ErrInternal, "unexpected %v frame during a backup", got.kind)
		}
	}
	n := copy(p, r.rest)
	r.rest = r.rest[n:]
	if n == 0 && len(p) > 0 {
		return 0, r.err
	}
	return n, nil
}
