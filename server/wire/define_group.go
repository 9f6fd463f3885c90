package wire

import "github.com/firndb/firn"

// FeatureGroupErasures says that a node knows the setting Erasures of a group.
const FeatureGroupErasures = "group-erasures"

// DefineGroup is the message for CreateGroup, UpdateGroup and UpdateGroupFilter; the answer is
// Changed. The id becomes that of the event that records the definition. A
// retry with the same id changes nothing more.
//
//	[id, group]
//	group = [name str, stream str, category str, all bool, types array of str, type prefixes array of str,
//	         stream prefixes array of str, from point, unordered bool, on park uint, max attempts uint,
//	         lease duration, in flight uint, retry min duration, retry max duration, match, erasures bool,
//	         paused bool, bypass types array of str]
type DefineGroup struct {
	Is    Kind
	ID    firn.ID
	Group firn.Group
}

func (m *DefineGroup) Kind() Kind { return m.Is }

func (m *DefineGroup) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *DefineGroup) fields(c *codec) {
	later := c.begin(2)
	c.definitionID(&m.ID)
	c.group(&m.Group)
	c.end(later)
}

func (c *codec) group(g *firn.Group) {
	later := c.beginWith(15, max(oneIf(g.Match != nil), 2*oneIf(g.Erasures), 3*oneIf(g.Paused), 4*oneIf(g.BypassTypes != nil)))
	c.string(&g.Name)
	c.string(&g.Stream)
	c.string(&g.Category)
	c.bool(&g.All)
	c.strings(&g.Types, typesMax)
	c.strings(&g.TypePrefixes, typesMax)
	c.strings(&g.StreamPrefixes, typesMax)
	c.point(&g.From)
	c.bool(&g.Unordered)
	oneOf(c, &g.OnPark, 0, firn.ParkContinues, "on park")
	c.uint32(&g.MaxAttempts)
	c.duration(&g.Lease)
	c.uint32(&g.InFlight)
	c.duration(&g.RetryMin)
	c.duration(&g.RetryMax)
	if later > 0 {
		c.match(&g.Match, new(namesMax))
		later--
	}
	if later > 0 {
		c.bool(&g.Erasures)
		later--
	}
	if later > 0 {
		c.bool(&g.Paused)
		later--
	}
	if later > 0 {
		if c.reading {
			g.BypassTypes = []string{} // an empty list is not a missing one
		}
		c.strings(&g.BypassTypes, typesMax)
		later--
	}
	c.end(later)
}

// DeleteGroup deletes a group. The answer is Changed.
//
//	[id, group str]
type DeleteGroup struct {
	ID   firn.ID // as in DefineGroup
	Name string
}

func (*DeleteGroup) Kind() Kind { return KindDeleteGroup }

func (m *DeleteGroup) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *DeleteGroup) fields(c *codec) {
	later := c.begin(2)
	c.definitionID(&m.ID)
	c.string(&m.Name)
	c.end(later)
}
