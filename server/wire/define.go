package wire

import (
	"math"

	"github.com/firndb/firn"
)

// FeatureNumbers says that a node knows the options of Define.
const FeatureNumbers = "numbers"

// Define sets the definition of a name; the answer is Defined. An empty source
// ends the definition. The id becomes that of the event that records it. A
// retry with the same id changes nothing more.
//
//	[class uint, name str, id, expectation, source bin, numbers str, force bool, weaken bool]
type Define struct {
	Class   firn.DefinitionClass
	Name    string
	ID      firn.ID
	Expect  firn.Expectation // of the definition's version
	Source  []byte
	Options firn.DefineOptions // left out if zero; needs FeatureNumbers
}

func (*Define) Kind() Kind { return KindDefine }

func (m *Define) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *Define) fields(c *codec) {
	later := c.beginWith(5, 2*oneIf(m.Options != firn.DefineOptions{})+oneIf(m.Options.Weaken))
	c.class(&m.Class)
	c.string(&m.Name)
	c.definitionID(&m.ID)
	c.expectation(&m.Expect)
	c.bin(&m.Source)
	if later > 0 {
		c.string((*string)(&m.Options.Numbers))
		later--
	}
	if later > 0 {
		c.bool(&m.Options.Force)
		later--
	}
	if later > 0 {
		c.bool(&m.Options.Weaken)
		later--
	}
	c.end(later)
}

func (c *codec) class(v *firn.DefinitionClass) {
	oneOf(c, v, 0, math.MaxUint8, "class of a definition")
}

func (c *codec) definitionID(id *firn.ID) {
	c.id(id)
	if id.IsZero() {
		c.fail("id: a definition needs one")
	}
}

// Defined answers Define.
//
//	the fields of `definition`
//	definition = [class uint, name str, version uint, position uint, time, actor str, source bin, numbers str,
//	              applied bool]
type Defined struct{ Definition firn.Definition }

func (*Defined) Kind() Kind { return KindDefined }

func (m *Defined) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *Defined) fields(c *codec) {
	c.definition(&m.Definition)
}

func (c *codec) definition(d *firn.Definition) {
	later := c.beginWith(7, max(oneIf(d.Numbers != ""), 2*oneIf(d.Applied)))
	c.class(&d.Class)
	c.string(&d.Name)
	c.uint(&d.Version)
	c.position(&d.Position)
	c.time(&d.Time)
	c.string(&d.Actor)
	c.bin(&d.Source)
	if later > 0 {
		c.string((*string)(&d.Numbers))
		later--
	}
	if later > 0 {
		c.bool(&d.Applied)
		later--
	}
	c.end(later)
}
