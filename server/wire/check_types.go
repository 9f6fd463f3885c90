package wire

// FeatureCheckTypes says that a node answers CheckTypes.
const FeatureCheckTypes = "check-types"

// CheckTypesMax is the most names in each list of a CheckTypes.
const CheckTypesMax = 256

// CheckTypes asks which of the types that a condition names look misspelt.
//
//	[category str, types array of str, written array of str]
type CheckTypes struct {
	Category string // "": all streams
	Types    []string
	Written  []string // the types that the caller is about to append
}

// Kind implements [Message].
func (*CheckTypes) Kind() Kind { return KindCheckTypes }

// AppendBody implements [Message].
func (m *CheckTypes) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *CheckTypes) fields(c *codec) {
	later := c.begin(3)
	c.string(&m.Category)
	c.strings(&m.Types, CheckTypesMax)
	c.strings(&m.Written, CheckTypesMax)
	c.end(later)
}

// TypesChecked answers CheckTypes.
//
//	[notes array of str]
type TypesChecked struct{ Notes []string }

// Kind implements [Message].
func (*TypesChecked) Kind() Kind { return KindTypesChecked }

// AppendBody implements [Message].
func (m *TypesChecked) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *TypesChecked) fields(c *codec) {
	later := c.begin(1)
	c.strings(&m.Notes, anyNumber)
	c.end(later)
}
