package wire

import "github.com/firndb/firn"

// Views asks for the views as the node has them. It answers with ViewList frames as far as the
// credit allows, then End.
type Views struct {
	Consistency firn.Consistency
	Credit      uint64 // bytes; see Credit
}

func (*Views) Kind() Kind { return KindViews }

// ViewList is a part of the answer to Views.
type ViewList struct{ Views []firn.View }

func (*ViewList) Kind() Kind { return KindViewList }

// RebuildView makes every node build a view again; the answer is Defined. A retry with the same
// id changes nothing more.
type RebuildView struct {
	ID   firn.ID `wire:"required"`
	View string
}

func (*RebuildView) Kind() Kind { return KindRebuildView }
