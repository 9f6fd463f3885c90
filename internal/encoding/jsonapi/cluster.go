package jsonapi

import (
	"time"

	"github.com/firndb/firn"
)

// Stats answers GET /v1/stats.
type Stats struct {
	Node          string        `json:"node"` // The node that served the request
	Time          time.Time     `json:"time"` // The current time on the node, for computing rates
	Head          firn.Position `json:"head"` // Increases by one for each event that is appended to the cluster
	Events        uint64        `json:"events"`
	Streams       uint64        `json:"streams"`
	Layers        uint64        `json:"layers"`
	DiskBytes     uint64        `json:"disk_bytes"`
	Reads         uint64        `json:"reads"`         // Reads of events and states on this node since it started, by any protocol
	Subscriptions int           `json:"subscriptions"` // The number of open subscriptions on this node
}

// Caller answers GET /v1/whoami.
type Caller struct {
	// Empty if the store is open. With an identity provider's token: `USER:TENANT:SUBJECT`
	Name   string      `json:"name"`
	Proof  string      `json:"proof"` // `token`, `certificate`, `oidc`, or empty if the store is open
	Admin  bool        `json:"admin"`
	Roles  []string    `json:"roles"`
	Rights []string    `json:"rights"` // The permissions that the caller has on at least some streams
	Allow  []firn.Rule `json:"allow"`  // The caller's rules, such as `read,append:order-`. Empty for an admin
	Deny   []firn.Rule `json:"deny"`
	Until  time.Time   `json:"until,omitzero"` // When the user or its credential expires
}
