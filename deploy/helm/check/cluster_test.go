//go:build namespaces

package check

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	core "k8s.io/api/core/v1"
)

// cluster stands in for Kubernetes, with one release at a time. Secrets and claims are
// directories, and DNS is a hosts file. It leaves its mounts and links to be removed with
// the namespaces that .ci/install runs it in.
type cluster struct {
	t        *testing.T
	dir      string
	release  release
	nodes    map[int]*pod // by ordinal
	podsMade int
}

func newCluster(t *testing.T) *cluster {
	image := os.Getenv("FIRN_IMAGE_ROOT")
	if image == "" {
		t.Fatal("this test changes mounts and networks; run it with .ci/install")
	}
	c := &cluster{t: t, dir: "/run/firn-cluster", nodes: map[int]*pod{}}
	must(t, os.Mkdir(c.dir, 0o755))
	c.shell(`ip link add pods type bridge
		ip link set pods address 02:00:00:00:00:01 up
		ip addr add 10.74.0.1/24 dev pods
		cp -a "$1" image
		install -m 644 /dev/null hosts`, image)
	t.Cleanup(func() {
		for i := range c.nodes {
			c.stop(i, syscall.SIGKILL)
		}
		if t.Failed() {
			t.Log(c.shell(`tail -n 15 *.log`))
		}
	})
	return c
}

func (c *cluster) shell(script string, args ...string) string {
	c.t.Helper()
	return c.output(exec.Command("bash", append([]string{"-euc", script, "bash"}, args...)...))
}

func (c *cluster) output(cmd *exec.Cmd) string {
	c.t.Helper()
	var stderr strings.Builder
	cmd.Dir, cmd.Stderr = c.dir, &stderr
	out, err := cmd.Output()
	if err != nil {
		c.t.Fatalf("%v: %v: %s", cmd, err, &stderr)
	}
	return string(out)
}

// exec runs firn in the pod of a node.
func (c *cluster) exec(ordinal int, args string) string {
	c.t.Helper()
	return c.output(c.nodes[ordinal].command(strings.Fields(args + " --timeout=1m")...))
}

func (c *cluster) runJob(spec core.PodSpec) {
	c.t.Helper()
	p := c.newPod("job", nil, spec, nil)
	c.output(p.command(p.Args...))
}

// reconcile starts the pods that are missing, each at a new address, and waits until all are ready.
func (c *cluster) reconcile() {
	c.t.Helper()
	for i := range int(*c.release.nodes.Spec.Replicas) {
		if c.nodes[i] == nil {
			c.start(i)
		}
	}
	c.await("all pods are ready", func() bool { return c.publish() == len(c.nodes) })
}

func (c *cluster) start(ordinal int) {
	set := c.release.nodes
	name := fmt.Sprintf("%s-%d", set.Name, ordinal)
	spec := set.Spec.Template.Spec.DeepCopy()
	for _, claim := range set.Spec.VolumeClaimTemplates {
		v := core.Volume{Name: claim.Name}
		v.PersistentVolumeClaim = &core.PersistentVolumeClaimVolumeSource{ClaimName: claim.Name + "-" + name}
		spec.Volumes = append(spec.Volumes, v)
	}
	p := c.newPod(name, set.Spec.Template.Annotations, *spec, c.release.membership)
	log, err := os.Create(filepath.Join(c.dir, name+".log"))
	must(c.t, err)
	defer log.Close()
	p.process = p.command(p.Args...)
	p.process.Stderr = log
	must(c.t, p.process.Start())
	c.nodes[ordinal] = p
	c.await(name+" has started", func() bool { return p.passes(p.StartupProbe) })
}

// stop deletes a pod. Its address no longer answers, but its name still leads there.
func (c *cluster) stop(ordinal int, signal syscall.Signal) {
	p := c.nodes[ordinal]
	must(c.t, p.process.Process.Signal(signal))
	if err := p.process.Wait(); err != nil && signal == syscall.SIGTERM {
		c.t.Errorf("node %d did not stop cleanly: %v", ordinal, err)
	}
	c.shell(`ip link delete $1`, p.netns)
	delete(c.nodes, ordinal)
}

// publish writes the names that the Services give to pods, and returns how many pods are ready.
func (c *cluster) publish() (readyPods int) {
	var hosts []byte
	set := c.release.nodes
	for i, p := range c.nodes {
		ready := p.passes(p.ReadinessProbe)
		if ready {
			readyPods++
		}
		for _, s := range c.release.services {
			name := fmt.Sprintf("%s.%s.svc.cluster.local", s.Name, s.Namespace)
			if s.Name == set.Spec.ServiceName {
				name = fmt.Sprintf("%s-%d.%s", set.Name, i, name)
			}
			if ready || s.Spec.PublishNotReadyAddresses {
				hosts = fmt.Appendf(hosts, "%s %s\n", p.ip, name)
			}
		}
	}
	must(c.t, os.WriteFile(filepath.Join(c.dir, "hosts"), hosts, 0o644))
	return readyPods
}

func (c *cluster) await(what string, done func() bool) {
	c.t.Helper()
	for deadline := time.Now().Add(2 * time.Minute); !done(); time.Sleep(300 * time.Millisecond) {
		if time.Now().After(deadline) {
			c.t.Fatal("gave up waiting until " + what)
		}
	}
}
