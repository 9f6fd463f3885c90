package wire

import "github.com/firndb/firn"

// Define sets the definition of a name; the answer is Defined. An empty source
// ends the definition. The id becomes that of the event that records it. A
// retry with the same id changes nothing more.
type Define struct {
	Class   firn.DefinitionClass `wire:"max=255"`
	Name    string
	ID      firn.ID          `wire:"required"`
	Expect  firn.Expectation // of the definition's version
	Source  []byte
	Options firn.DefineOptions `wire:"inline"`
}

func (*Define) Kind() Kind { return KindDefine }

// Defined answers Define.
type Defined struct {
	Definition firn.Definition `wire:"inline"`
}

func (*Defined) Kind() Kind { return KindDefined }
