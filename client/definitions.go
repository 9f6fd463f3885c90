package client

import (
	"context"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/wire"
)

var _ firn.Definitions = (*Client)(nil)

// Define sets or ends the definition of a name; see [firn.Definitions]. All
// attempts use the same event id, so a retry by the client defines nothing
// twice.
func (c *Client) Define(ctx context.Context, class firn.DefinitionClass, name string, source []byte, expect firn.Expectation) (firn.Definition, error) {
	return c.DefineWithID(ctx, firn.NewID(), class, name, source, expect)
}

// DefineWithID is like Define, with an id that the caller chooses. After an
// ErrUnknown the call can be retried safely with the same id.
func (c *Client) DefineWithID(ctx context.Context, id firn.ID, class firn.DefinitionClass, name string, source []byte, expect firn.Expectation) (firn.Definition, error) {
	return c.DefineWithOptions(ctx, id, class, name, source, expect, firn.DefineOptions{})
}

// DefineWithOptions is like DefineWithID, and can switch the numbers of a fold or an upcaster, or
// remove a fold's protections.
func (c *Client) DefineWithOptions(ctx context.Context, id firn.ID, class firn.DefinitionClass, name string, source []byte, expect firn.Expectation, o firn.DefineOptions) (firn.Definition, error) {
	if id.IsZero() {
		return firn.Definition{}, firn.Errorf(firn.ErrInvalid, "a definition requires an id; create one with firn.NewID")
	}
	r := &request{stream: firn.DefinitionsStream, ids: []firn.ID{id}}
	m, err := ask[wire.Defined](ctx, c, r, &wire.Define{Class: class, Name: name, ID: id, Expect: expect, Source: source, Options: o})
	return m.Definition, err
}

// Deploy makes all changes of a deployment or none, and returns the position from which they are in
// force. All attempts use the same id, so a retry by the client changes nothing twice.
func (c *Client) Deploy(ctx context.Context, d firn.Deployment) (firn.Position, error) {
	if n := len(d.Definitions) + len(d.Groups); n > firn.DeploymentChangesMax {
		return 0, firn.Errorf(firn.ErrTooLarge, "the deployment has %d changes, and the limit is %d; split it", n, firn.DeploymentChangesMax)
	}
	for i := range d.Groups {
		if err := checkGroup(&d.Groups[i]); err != nil {
			return 0, err
		}
	}
	m, err := ask[wire.Changed](ctx, c, &request{dryRun: d.DryRun}, &wire.Deploy{ID: firn.NewID(), Deployment: d})
	return m.Position, err
}

// Definitions returns the definitions of a class that are in force at a point;
// see [firn.Definitions].
func (c *Client) Definitions(ctx context.Context, class firn.DefinitionClass, at firn.Point) ([]firn.Definition, error) {
	return c.definitions(ctx, &wire.Definitions{Class: class, At: at})
}

// DefinitionVersions returns all versions of a definition; see
// [firn.Definitions].
func (c *Client) DefinitionVersions(ctx context.Context, class firn.DefinitionClass, name string) ([]firn.Definition, error) {
	if name == "" {
		return nil, firn.Errorf(firn.ErrInvalid, "a name is required to list the versions of a definition")
	}
	return c.definitions(ctx, &wire.Definitions{Class: class, VersionsOf: name})
}

func (c *Client) definitions(ctx context.Context, m *wire.Definitions) ([]firn.Definition, error) {
	m.Credit = c.o.credit(wire.KindDefinitions)
	return list[*wire.DefinitionList, firn.Definition]{
		question: m,
		items:    func(l *wire.DefinitionList) []firn.Definition { return l.Definitions },
	}.all(ctx, c)
}
