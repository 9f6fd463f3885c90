package jsonapi

import (
	"time"

	"github.com/firndb/firn"
)

// Cluster answers GET /v1/cluster.
type Cluster struct {
	ID         firn.ID   `json:"id"`
	History    firn.ID   `json:"history"`
	Node       string    `json:"node"`   // The node that served the request
	Leader     string    `json:"leader"` // Empty if this node knows of no leader
	Term       uint64    `json:"term"`
	Version    uint64    `json:"version"`  // The cluster version
	Access     string    `json:"access"`   // The credentials that callers must present
	Warnings   []string  `json:"warnings"` // Problems that need attention
	Nodes      []Node    `json:"nodes"`
	Bucket     *Bucket   `json:"bucket,omitzero"`
	LastBackup time.Time `json:"last_backup,omitzero"` // When a node last served a one-off backup
	// All background tasks on the node that served the request, and the failing tasks on the other nodes
	Tasks []Task `json:"tasks,omitzero"`
}

// Task is a background task of a node.
type Task struct {
	Node      string    `json:"node"`
	Name      string    `json:"name"`
	Scope     string    `json:"scope"`               // The task's lifetime: `node`, `replica` or `term`
	Failures  uint64    `json:"failures"`            // The number of consecutive failures, or 0 if the task is working
	LastError string    `json:"last_error,omitzero"` // Kept after the task has recovered. The details require the `operate` permission
	FailedAt  time.Time `json:"failed_at,omitzero"`  // The time of the last error
}

// Node is a member of the cluster.
type Node struct {
	ID        string `json:"id"`
	Role      string `json:"role"`
	Up        bool   `json:"up"`
	Address   string `json:"address"`
	Peer      string `json:"peer"`
	HTTP      string `json:"http"`
	Applied   uint64 `json:"applied"` // Index in the Raft log
	Lag       uint64 `json:"lag"`     // The lag in Raft log entries
	Version   string `json:"version"`
	DiskFree  uint64 `json:"disk_free"`
	Damage    string `json:"damage,omitzero"`
	MovedFrom string `json:"moved_from,omitzero"` // The peer address that the node has left, until an operator dismisses the move

	LastScrub time.Time `json:"last_scrub,omitzero"` // When the node last completed a scrub

	HoldVersion uint64 `json:"hold_version,omitzero"` // The node keeps the cluster version from rising above this
}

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
