package statusjson

import (
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/wire"
)

// Cluster answers GET /v1/cluster.
type Cluster struct {
	ID         firn.ID            `json:"id"`
	History    firn.ID            `json:"history"`
	Node       string             `json:"node"`   // The node that served the request
	Leader     string             `json:"leader"` // Empty if this node knows of no leader
	Term       uint64             `json:"term"`
	Version    uint64             `json:"version"`  // The cluster version
	Access     string             `json:"access"`   // The credentials that callers must present
	Warnings   []string           `json:"warnings"` // Problems that need attention
	Nodes      []wire.NodeStatus  `json:"nodes"`
	Bucket     *wire.BucketStatus `json:"bucket,omitzero"`
	LastBackup time.Time          `json:"last_backup,omitzero"` // When a node last served a one-off backup
	// All background tasks on the node that served the request, and the failing tasks on the other nodes
	Tasks []wire.TaskStatus `json:"tasks" openapi:"required: false"`
	Holds []firn.Hold       `json:"holds,omitempty"` // The hidden events that scavenges leave. Shown to operators
}
