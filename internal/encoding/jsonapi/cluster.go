package jsonapi

import (
	"time"

	"github.com/firndb/firn"
)

// Cluster answers GET /v1/cluster.
type Cluster struct {
	ID       firn.ID  `json:"id"`
	History  firn.ID  `json:"history"`
	Node     string   `json:"node"`
	Leader   string   `json:"leader"`
	Term     uint64   `json:"term"`
	Version  uint64   `json:"version"`
	Access   string   `json:"access"`
	Warnings []string `json:"warnings"`
	Nodes    []Node   `json:"nodes"`

	Bucket     *Bucket   `json:"bucket,omitzero"`
	LastBackup time.Time `json:"last_backup,omitzero"`
	Tasks      []Task    `json:"tasks,omitzero"`
}

// Task is a background task of a node.
type Task struct {
	Node      string    `json:"node"`
	Name      string    `json:"name"`
	Scope     string    `json:"scope"`
	Failures  uint64    `json:"failures"`
	LastError string    `json:"last_error,omitzero"`
	FailedAt  time.Time `json:"failed_at,omitzero"`
}

// Node is a member of the cluster.
type Node struct {
	ID       string `json:"id"`
	Role     string `json:"role"`
	Up       bool   `json:"up"`
	Address  string `json:"address"`
	Peer     string `json:"peer"`
	HTTP     string `json:"http"`
	Applied  uint64 `json:"applied"`
	Lag      uint64 `json:"lag"`
	Version  string `json:"version"`
	DiskFree uint64 `json:"disk_free"`
	Damage   string `json:"damage,omitzero"`

	MovedFrom string `json:"moved_from,omitzero"`
}

// Stats answers GET /v1/stats.
type Stats struct {
	Node          string        `json:"node"`
	Time          time.Time     `json:"time"`
	Head          firn.Position `json:"head"`
	Events        uint64        `json:"events"`
	Streams       uint64        `json:"streams"`
	Layers        uint64        `json:"layers"`
	DiskBytes     uint64        `json:"disk_bytes"`
	Reads         uint64        `json:"reads"`
	Subscriptions int           `json:"subscriptions"`
}

// Caller answers GET /v1/whoami.
type Caller struct {
	Name   string      `json:"name"`
	Proof  string      `json:"proof"`
	Admin  bool        `json:"admin"`
	Roles  []string    `json:"roles"`
	Rights []string    `json:"rights"`
	Allow  []firn.Rule `json:"allow"`
	Deny   []firn.Rule `json:"deny"`
	Until  time.Time   `json:"until,omitzero"`
}
