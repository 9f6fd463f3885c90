//go:build integration

package main

import (
	"encoding/json"
	"testing"

	"github.com/firndb/firn"
)

func TestExpectedCluster(t *testing.T) {
	t.Parallel()
	o := startNodes(t, 1)
	o.want(0, "", "append", "a-1", "--type", "T")
	var status struct {
		ID string `json:"cluster"`
	}
	if r := o.run("", "status"); json.Unmarshal([]byte(r.out), &status) != nil || status.ID == "" {
		t.Fatalf("the status has no id: %s%s", r.out, r.err)
	}
	other := firn.NewID().String()
	o.want(0, status.ID, "status", "-o", "table")
	o.want(exitUnavailable, "belongs to cluster "+status.ID, "append", "a-1", "--type", "T", "--cluster-id", other)
	o.want(0, `"first_revision":1,`, "append", "a-1", "--type", "T", "--cluster-id", status.ID)
	o.want(0, "live", "health", o.Configs[0].Listen.HTTP, "--cluster-id", status.ID)
	o.want(exitUnavailable, "does not belong to cluster "+other, "health", o.Configs[0].Listen.HTTP, "--cluster-id", other)
	for _, malformed := range []string{"", "production", firn.ID{}.String()} {
		o.want(exitUsage, "is not a cluster id", "stats", "--cluster-id", malformed)
	}

	c := newCLI(t)
	c.env[clusterIDVariable] = other
	c.fails(exitUnavailable, "does not belong", "health", o.Configs[0].Listen.HTTP)
	c.ok("health", o.Configs[0].Listen.HTTP, "--cluster-id", status.ID)
}
