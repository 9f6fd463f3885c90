package wire

import "github.com/firndb/firn"

// Definitions asks for the definitions of a class that are in force at a point,
// or for all versions of one definition. The node answers with DefinitionList
// frames as far as the credit allows, then End.
type Definitions struct {
	Class      firn.DefinitionClass `wire:"max=255"`
	VersionsOf string               // "": the definitions in force
	At         firn.Point

	Consistency firn.Consistency
	Credit      uint64 // bytes; see Credit
}

func (*Definitions) Kind() Kind { return KindDefinitions }

// DefinitionList is a part of the answer to Definitions.
type DefinitionList struct{ Definitions []firn.Definition }

func (*DefinitionList) Kind() Kind { return KindDefinitionList }
