package wire

import "github.com/firndb/firn"

// Definitions asks for the definitions of a class that are in force at a point,
// or for all versions of one definition. The node answers with DefinitionList
// frames as far as the credit allows, then End.
//
//	[class uint, versions of str, at point, consistency, credit uint]
type Definitions struct {
	Class      firn.DefinitionClass
	VersionsOf string // "": the definitions in force
	At         firn.Point

	Consistency firn.Consistency
	Credit      uint64 // bytes; see Credit
}

func (*Definitions) Kind() Kind { return KindDefinitions }

func (m *Definitions) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *Definitions) fields(c *codec) {
	later := c.begin(5)
	c.class(&m.Class)
	c.string(&m.VersionsOf)
	c.point(&m.At)
	c.consistency(&m.Consistency)
	c.uint(&m.Credit)
	c.end(later)
}

// DefinitionList is a part of the answer to Definitions.
//
//	[definitions array of definition]
type DefinitionList struct{ Definitions []firn.Definition }

func (*DefinitionList) Kind() Kind { return KindDefinitionList }

func (m *DefinitionList) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *DefinitionList) fields(c *codec) {
	later := c.begin(1)
	list(c, &m.Definitions, anyNumber, c.definition)
	c.end(later)
}
