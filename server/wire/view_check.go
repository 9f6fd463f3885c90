package wire

import "github.com/firndb/firn"

// CheckView tries the definition of a view, and changes nothing. The answer is ViewChecked.
type CheckView struct{ Source []byte }

func (*CheckView) Kind() Kind { return KindCheckView }

// ViewChecked answers CheckView.
type ViewChecked struct {
	Check firn.ViewCheck `wire:"inline"`

	// These complete the counts of the check to the gaps of a view, and are always zero.
	FirstKeyless string `wire:"10.2"`
	Outdated     bool   `wire:"10.3"`
}

func (*ViewChecked) Kind() Kind { return KindViewChecked }

// SuggestView asks for the definition of a view of a category. The answer is ViewSuggested.
type SuggestView struct{ Category string }

func (*SuggestView) Kind() Kind { return KindSuggestView }

// ViewSuggested answers SuggestView.
type ViewSuggested struct{ Source []byte }

func (*ViewSuggested) Kind() Kind { return KindViewSuggested }
