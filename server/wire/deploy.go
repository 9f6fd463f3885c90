package wire

import "github.com/firndb/firn"

// FeatureDeploy says that a node knows Deploy and UpdateGroupFilter.
const FeatureDeploy = "deploy"

// Deploy changes several definitions and groups at once; the answer is Changed. A retry with the
// same id changes nothing more.
//
//	[id, planned uint, definitions array of [class uint, name str, source bin], groups array of group,
//	 dry run bool, weaken bool]
type Deploy struct {
	ID         firn.ID
	Deployment firn.Deployment
}

func (*Deploy) Kind() Kind { return KindDeploy }

func (m *Deploy) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *Deploy) fields(c *codec) {
	later := c.beginWith(5, oneIf(m.Deployment.Weaken))
	c.definitionID(&m.ID)
	c.position(&m.Deployment.Planned)
	list(c, &m.Deployment.Definitions, firn.DeploymentChangesMax, func(d *firn.Definition) {
		later := c.begin(3)
		c.class(&d.Class)
		c.string(&d.Name)
		c.bin(&d.Source)
		c.end(later)
	})
	list(c, &m.Deployment.Groups, firn.DeploymentChangesMax, c.group)
	c.bool(&m.Deployment.DryRun)
	if later > 0 {
		c.bool(&m.Deployment.Weaken)
		later--
	}
	c.end(later)
}
