package engine

import (
	"context"
	"io"

	"github.com/firndb/firn/engine/command"
)

// StaleLayer returns a layer whose object should be written again: because a twentieth of its
// events was scavenged since, or because the newest purge concerns it.
func (e *Engine) StaleLayer() (layer uint32, ok bool, err error) {
	return e.rewriter.StaleLayer()
}

// AwaitArchive waits until no object that this node reads has what the newest purge is to remove.
// It is called between Sweep and Purge, and needs MoveLayers to be called meanwhile.
func (e *Engine) AwaitArchive(ctx context.Context) error {
	return e.rewriter.AwaitArchive(ctx)
}

// WriteObject writes the object for the next layer, or a new one for an archived layer. The caller
// fills in the result's Term and Object.Name. ErrBusy: this node has not swept yet.
func (e *Engine) WriteObject(ctx context.Context, layer uint32, w io.Writer) (item *command.Archive, err error) {
	return e.rewriter.WriteObject(ctx, layer, w)
}

// MoveLayers drops the layers that are archived, and brings back those that were released. It
// should be called about every second. It does nothing during a sweep or a purge, and drops only
// what IndexTags and ShortenTags have passed.
func (e *Engine) MoveLayers(ctx context.Context) error {
	return e.rewriter.MoveLayers(ctx)
}
