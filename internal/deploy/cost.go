package deploy

import (
	"errors"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/strictyaml"
	"github.com/firndb/firn/internal/jq"
)

// CheckCost refuses a new definition whose jq expressions would take too long to compile, or would be
// misread. It leaves all other faults to the definition's parser, which cannot be interrupted.
func CheckCost(text []byte) error {
	if root, _ := strictyaml.Document(text, "definition"); root != nil {
		return checkExpressions(root, new(jq.Cost))
	}
	return nil
}

func checkExpressions(n *strictyaml.Node, cost *jq.Cost) error {
	if err, refused := errors.AsType[*firn.Error](cost.Add(n.Value)); refused {
		return firn.Errorf(err.Kind, "line %d: %v", n.Line, err)
	}
	for _, part := range n.Content {
		if err := checkExpressions(part, cost); err != nil {
			return err
		}
	}
	return nil
}
