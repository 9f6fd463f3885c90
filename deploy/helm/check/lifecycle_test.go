//go:build namespaces

package check

import (
	"fmt"
	"strings"
	"syscall"
	"testing"
)

// TestLifecycle follows docs/guides/kubernetes.md from the installation to a restore.
func TestLifecycle(t *testing.T) {
	c := newCluster(t)
	events := 0
	// step starts the missing pods and appends an event. All nodes must vote, and have all events.
	step := func(what string) {
		t.Helper()
		c.reconcile()
		c.await("all nodes vote", func() bool {
			return strings.Count(c.exec(0, "status"), `"role":"voter","up":true`) == len(c.nodes)
		})
		c.exec(0, fmt.Sprintf("append order-1 --type=T --addr=%s.firn.svc.cluster.local:7400", c.release.nodes.Name))
		events++
		for i := range c.nodes {
			c.await(fmt.Sprintf("node %d has %d events", i, events), func() bool {
				out, err := c.nodes[i].command("read", "order-1", "--local").Output()
				return err == nil && strings.Count(string(out), "\n") == events
			})
		}
		t.Log(what)
	}

	c.makeSecrets("firn")
	c.release = render(t, "firn")
	step("installed")
	if out, _ := c.nodes[0].command("stats", "--token=wrong", "--output=json").CombinedOutput(); !strings.Contains(string(out), "unauthenticated") {
		t.Errorf("a stranger got: %s", out)
	}
	c.exec(0, "user create admin --role=admin")
	c.shell(`mkdir secrets/firn-backup; jq -j .token <<<"$1" >secrets/firn-backup/token`, c.exec(0, "user create backup --allow=backup"))
	c.runJob(c.release.backup.Spec.JobTemplate.Spec.Template.Spec)
	c.shell(`curl --fail --silent --show-error --noproxy '*' --cacert secrets/firn-tls/ca.crt --oauth2-bearer "$(jq -j .token <<<"$1")" \
		--resolve $2:7420:$3 https://$2:7420/metrics`,
		c.exec(0, "user create prometheus --allow=metrics"), "firn.firn.svc.cluster.local", c.nodes[0].ip)

	c.release = render(t, "firn", "--set=bootstrap=0,kurrentdb.enabled=true")
	for i := 2; i >= 0; i-- {
		c.stop(i, syscall.SIGTERM)
		step(fmt.Sprintf("node %d was updated, and has a new address", i))
	}
	c.shell(`: </dev/tcp/$1/$2`, c.nodes[0].ip, fmt.Sprint(portNamed(c.nodes[0].Container, "kurrentdb")))
	for i := range 3 {
		c.stop(i, syscall.SIGKILL)
	}
	step("all nodes were killed, and have new addresses")

	c.stop(1, syscall.SIGKILL)
	c.exec(0, "cluster remove firn-1")
	c.shell(`mv claims/data-firn-1 lost`)
	step("node 1 lost its volume")

	c.release = render(t, "firn", "--set=bootstrap=0,replicas=4")
	step("grown to four")
	c.exec(0, "cluster remove firn-3")
	c.stop(3, syscall.SIGKILL)
	c.release = render(t, "firn", "--set=bootstrap=0,backup.extraArgs={--local}")
	step("shrunk to three")

	c.stop(0, syscall.SIGKILL)
	c.stop(1, syscall.SIGKILL)
	c.await("the last node is not ready", func() bool { return c.publish() == 0 })
	c.await("it is still alive", func() bool { return c.nodes[2].passes(c.nodes[2].LivenessProbe) })
	c.runJob(c.release.backup.Spec.JobTemplate.Spec.Template.Spec)
	c.stop(2, syscall.SIGKILL)

	c.makeSecrets("firn2")
	c.runJob(render(t, "firn2", "--set=restore.enabled=true,backup.claim=firn-backup").restore.Spec.Template.Spec)
	c.release = render(t, "firn2", "--set=replicas=1,bootstrap=1")
	step("the majority was lost, and the last node's backup is restored")
	c.release = render(t, "firn2", "--set=bootstrap=0")
	step("the restored cluster has three nodes")
}

func (c *cluster) makeSecrets(release string) {
	c.shell(`mkdir -p secrets/$1-{tls,operator}
		image/firn user token >secrets/$1-operator/token
		image/firn cert create ca --dir $1-certs
		for node in $1-{0..3}; do
			image/firn cert create node $node --dir $1-certs --host $node.$1-nodes.firn.svc.cluster.local,$1.firn.svc.cluster.local,localhost
		done
		cp $1-certs/{ca.crt,node-*} secrets/$1-tls`, release)
}
