package wire

import "github.com/firndb/firn"

// Views asks for the views as the node has them. It answers with ViewList frames as far as the
// credit allows, then End.
//
//	[consistency, credit uint]
type Views struct {
	Consistency firn.Consistency
	Credit      uint64 // bytes; see Credit
}

func (*Views) Kind() Kind { return KindViews }

func (m *Views) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *Views) fields(c *codec) {
	later := c.begin(2)
	c.consistency(&m.Consistency)
	c.uint(&m.Credit)
	c.end(later)
}

// ViewList is a part of the answer to Views.
//
//	[views array of view]
//	view = [name str, follows array of str, columns array of column, history bool, version uint, position uint,
//	        lag uint, rows uint, failed uint, build or nil, trouble str, gaps, bytes uint, retention uint,
//	        first truncated str, refolding bool]
//	build = [version uint, position uint, head uint]
type ViewList struct{ Views []firn.View }

func (*ViewList) Kind() Kind { return KindViewList }

func (m *ViewList) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *ViewList) fields(c *codec) {
	later := c.begin(1)
	list(c, &m.Views, anyNumber, c.view)
	c.end(later)
}

func (c *codec) view(v *firn.View) {
	later := c.beginWith(11, max(oneIf(v.Partial > 0 || v.Keyless > 0 || v.Outdated || v.Rounded), 2*oneIf(v.Bytes > 0), 3*oneIf(v.Retention > 0), 4*oneIf(v.FirstTruncated != ""), 5*oneIf(v.Refolding)))
	c.string(&v.Name)
	c.strings(&v.Follows, anyNumber)
	list(c, &v.Columns, anyNumber, c.column)
	c.bool(&v.History)
	c.uint(&v.Version)
	c.position(&v.Position)
	c.uint(&v.Lag)
	c.uint(&v.Rows)
	c.uint(&v.Failed)
	orNil(c, &v.Building, func(b *firn.ViewBuild) {
		later := c.begin(3)
		c.uint(&b.Version)
		c.position(&b.Position)
		c.position(&b.Head)
		c.end(later)
	})
	c.string(&v.Trouble)
	if later > 0 {
		c.viewGaps(&v.Partial, &v.Keyless, &v.FirstKeyless, &v.Outdated, &v.Rounded)
		later--
	}
	if later > 0 {
		c.uint(&v.Bytes)
		later--
	}
	if later > 0 {
		c.duration(&v.Retention)
		later--
	}
	if later > 0 {
		c.string(&v.FirstTruncated)
		later--
	}
	if later > 0 {
		c.bool(&v.Refolding)
		later--
	}
	c.end(later)
}

// viewGaps is what a view lacks beside failed rows. Messages with warnings have only the counts.
//
//	gaps = [partial uint, keyless uint, first keyless str, outdated bool, rounded bool]
func (c *codec) viewGaps(partial, keyless *uint64, firstKeyless *string, outdated, rounded *bool) {
	later := c.beginWith(4, oneIf(*rounded))
	c.uint(partial)
	c.uint(keyless)
	c.string(firstKeyless)
	c.bool(outdated)
	if later > 0 {
		c.bool(rounded)
		later--
	}
	c.end(later)
}

// RebuildView makes every node build a view again; the answer is Defined. A retry with the same
// id changes nothing more.
//
//	[id, view str]
type RebuildView struct {
	ID   firn.ID
	View string
}

func (*RebuildView) Kind() Kind { return KindRebuildView }

func (m *RebuildView) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *RebuildView) fields(c *codec) {
	later := c.begin(2)
	c.definitionID(&m.ID)
	c.string(&m.View)
	c.end(later)
}
