package deploy

import (
	"errors"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/strictyaml"
	"github.com/firndb/firn/internal/jq"
)

// CheckCost refuses a new definition whose jq expressions would take too long to compile, would be
// misread, or take an assignment as a condition. It leaves all other faults to the definition's parser,
// which cannot be interrupted.
func CheckCost(text []byte) error {
	root, _ := strictyaml.Document(text, "definition")
	if root == nil {
		return nil
	}
	for i := 0; i+1 < len(root.Content); i += 2 {
		if key := root.Content[i].Value; key == "constraints" || key == "replace" {
			if err := checkExpressions(root.Content[i+1], jq.CheckCondition); err != nil {
				return err
			}
		}
	}
	return checkExpressions(root, new(jq.Cost).Add)
}

func checkExpressions(n *strictyaml.Node, check func(text string) error) error {
	if err, refused := errors.AsType[*firn.Error](check(n.Value)); refused {
		return firn.Errorf(err.Kind, "line %d: %v", n.Line, err)
	}
	for _, part := range n.Content {
		if err := checkExpressions(part, check); err != nil {
			return err
		}
	}
	return nil
}
