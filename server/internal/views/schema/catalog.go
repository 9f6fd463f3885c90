package schema

import (
	"slices"

	"github.com/firndb/firn"
)

// Catalog is what the writer has committed. It does not change; each round publishes another.
type Catalog struct {
	Known     bool          // the definitions were read
	DefinedAt firn.Position // as of which
	Path      string        // of the file; "": it is not open
	Opened    int           // how often a file was opened
	Views     []View        // sorted by name
	replaced  chan struct{} // closed when there is a newer catalog
}

// View is a view in a catalog.
type View struct {
	Name          string
	Wanted        *Layout // by its newest definition; nil: that cannot be used
	Serving, Next *Build  // nil: there is none
	Trouble       string  // why it makes no progress, for users
	Paused        bool    // serving has work, but no room on the disk
	Refolding     bool    // see [firn.View]
	Bytes         int64
}

// Build is a build in a catalog.
type Build struct {
	*Layout
	Progress
	Changes uint64 // grows when its rows change
	Stuck   bool   // it waits for the disk or the archive
}

// Find returns the view with a name, or nil.
func (c *Catalog) Find(name string) *View {
	if i := slices.IndexFunc(c.Views, func(v View) bool { return v.Name == name }); i >= 0 {
		return &c.Views[i]
	}
	return nil
}

// Shown returns the version that users see; nil if there is none.
func (v *View) Shown() *Layout {
	if v.Serving != nil {
		return v.Serving.Layout
	}
	return v.Wanted
}

// Describe returns the status of the view, with its lag behind a head.
func (v *View) Describe(head firn.Position) firn.View {
	view := firn.View{Name: v.Name, Trouble: v.Trouble, Bytes: uint64(v.Bytes)}
	if p := v.Shown(); p != nil {
		view.Follows, view.History, view.Retention = slices.Clone(p.Follows), p.History, p.Retention
		view.Columns = p.ShownColumns()
	}
	if s := v.Serving; s != nil {
		view.Version, view.Position, view.Rows, view.Failed = s.Version, s.Position, uint64(s.Rows), uint64(s.Failed)
		gaps := s.Gaps(s.Progress)
		view.Partial, view.Keyless, view.FirstKeyless, view.Outdated = gaps.Partial, gaps.Keyless, gaps.FirstKeyless, gaps.Outdated
		view.FirstTruncated, view.Refolding = gaps.FirstTruncated, v.Refolding
		view.Lag = uint64(max(head, s.Position) - s.Position)
	}
	if v.Next != nil {
		done := v.Next.Position + v.Next.Ahead
		view.Building = &firn.ViewBuild{Version: v.Next.Version, Position: done, Head: max(head, done)}
	} else if v.Serving == nil && v.Wanted != nil {
		view.Building = &firn.ViewBuild{Version: v.Wanted.Version, Head: head}
	}
	return view
}

// Successor returns the plan that will replace a serving one, if that has other upcasters; else nil.
func (v *View) Successor(serving *Layout) *Layout {
	if v == nil || v.Wanted == nil || v.Wanted.Upcasters == serving.Upcasters {
		return nil
	}
	return v.Wanted
}

// ChangedSince reports whether a view may answer differently than in an earlier catalog.
func (c *Catalog) ChangedSince(earlier *Catalog, view string) bool {
	before, now := earlier.Find(view), c.Find(view)
	if now == nil || now.Serving == nil || before.Serving == nil {
		return true
	}
	if now.Paused != before.Paused { // a reader must learn that no changes will come
		return true
	}
	return c.Opened != earlier.Opened || now.Serving.ID != before.Serving.ID || now.Serving.Changes != before.Serving.Changes
}
