package wire

import "github.com/firndb/firn"

// Deploy changes several definitions and groups at once; the answer is Changed. A retry with the
// same id changes nothing more.
type Deploy struct {
	ID         firn.ID         `wire:"required"`
	Deployment firn.Deployment `wire:"inline"`
}

func (*Deploy) Kind() Kind { return KindDeploy }
