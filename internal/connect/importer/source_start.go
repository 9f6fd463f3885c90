package importer

import (
	"context"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/textfile"
)

// start finds out where the import continues, and whether it may. own is the progress that --again
// has set aside, or nil.
func (c *copier) start(ctx context.Context, own *progress) error {
	p := &c.progress
	if p.Line > 0 && p.Cursor == "" {
		return firn.Errorf(firn.ErrConflict, "the name %s belongs to a file import (%s); use a different --name", c.result.Name, textfile.ShownPath(p.File))
	}
	c.read, c.lost, c.hintTimes = mark{Line: p.Line, Cursor: p.Cursor, Held: p.Held}, p.Held, false
	if p.Line == 0 {
		if err := c.checkEarlierImports(own); err != nil {
			return err
		}
	}
	if err := c.findOverlap(); err != nil {
		return err
	}
	var err error
	if c.order, err = c.newOrder(); err != nil {
		return err
	}
	if own != nil && own.Dated && c.KeepTime {
		if err := c.resumeClock(); err != nil {
			return err
		}
	}
	return c.source.StartAfter(ctx, p.Cursor)
}

// checkEarlierImports refuses to read a source again if its events would get other ids than
// before, since nothing would show that they are stored.
func (c *copier) checkEarlierImports(own *progress) error {
	all, isComplete, err := c.earlierImports()
	if err != nil {
		return err
	}
	if own != nil && own.Events > 0 {
		all = append(all, earlierImport{progress: *own})
	}
	for _, p := range slices.DeleteFunc(all, func(p earlierImport) bool { return p.File != c.input }) {
		if p.hasOldRules() {
			return p.errOldRules()
		}
		if p.Mapping != c.Mapping && flagOf(p.Mapping, "id")+flagOf(c.Mapping, "id") != "" {
			return firn.Errorf(firn.ErrConflict, "nothing was stored: this source was imported before (%s), and different ids could store its events twice; use the same flags, or import into a new store", p.describe())
		}
	}
	if isComplete || c.DryRun {
		return nil
	}
	return c.addToList()
}

// resumeClock lets an import that starts again keep times, if nothing else has written since.
func (c *copier) resumeClock() error {
	last, err := c.readEvents(firn.Query{Stream: c.stream, Backwards: true, Limit: 1})
	if len(last) > 0 && last[0].Time.Equal(c.clock.head) {
		c.clock.stored, c.clock.latest = c.clock.head, c.clock.head
	}
	return err
}
