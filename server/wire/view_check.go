package wire

import "github.com/firndb/firn"

// CheckView tries the definition of a view, and changes nothing. The answer is ViewChecked.
//
//	[source bin]
type CheckView struct{ Source []byte }

func (*CheckView) Kind() Kind { return KindCheckView }

func (m *CheckView) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *CheckView) fields(c *codec) {
	later := c.begin(1)
	c.bin(&m.Source)
	c.end(later)
}

// ViewChecked answers CheckView.
//
//	[name str, events uint, complete bool, rows uint, failed uint, failures array of failure, largest key str,
//	 largest bytes uint, events per second uint, warnings array of str, gaps, estimated bytes uint,
//	 notes array of str]
type ViewChecked struct{ Check firn.ViewCheck }

func (*ViewChecked) Kind() Kind { return KindViewChecked }

func (m *ViewChecked) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *ViewChecked) fields(c *codec) {
	later := c.beginWith(10, max(oneIf(m.Check.Partial > 0 || m.Check.Keyless > 0), 2*oneIf(m.Check.EstimatedBytes > 0), 3*oneIf(len(m.Check.Notes) > 0)))
	c.string(&m.Check.Name)
	c.uint(&m.Check.Events)
	c.bool(&m.Check.Complete)
	c.uint(&m.Check.Rows)
	c.uint(&m.Check.Failed)
	list(c, &m.Check.Failures, anyNumber, c.viewFailure)
	c.string(&m.Check.LargestKey)
	c.uint(&m.Check.LargestBytes)
	c.uint(&m.Check.EventsPerSecond)
	c.strings(&m.Check.Warnings, anyNumber)
	if later > 0 {
		c.viewGaps(&m.Check.Partial, &m.Check.Keyless, new(string), new(bool), new(bool))
		later--
	}
	if later > 0 {
		c.uint(&m.Check.EstimatedBytes)
		later--
	}
	if later > 0 {
		c.strings(&m.Check.Notes, anyNumber)
		later--
	}
	c.end(later)
}

// SuggestView asks for the definition of a view of a category. The answer is ViewSuggested.
//
//	[category str]
type SuggestView struct{ Category string }

func (*SuggestView) Kind() Kind { return KindSuggestView }

func (m *SuggestView) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *SuggestView) fields(c *codec) {
	later := c.begin(1)
	c.string(&m.Category)
	c.end(later)
}

// ViewSuggested answers SuggestView.
//
//	[source bin]
type ViewSuggested struct{ Source []byte }

func (*ViewSuggested) Kind() Kind { return KindViewSuggested }

func (m *ViewSuggested) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *ViewSuggested) fields(c *codec) {
	later := c.begin(1)
	c.bin(&m.Source)
	c.end(later)
}
