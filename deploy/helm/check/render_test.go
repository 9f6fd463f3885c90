package check

import (
	"fmt"
	"os/exec"
	"strings"
	"testing"

	apps "k8s.io/api/apps/v1"
	batch "k8s.io/api/batch/v1"
	core "k8s.io/api/core/v1"
	policy "k8s.io/api/policy/v1"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/json"
	"sigs.k8s.io/yaml"
)

// release holds the objects that the chart renders to.
type release struct {
	nodes      *apps.StatefulSet
	membership *core.ConfigMap
	services   []*core.Service
	budget     *policy.PodDisruptionBudget
	backup     *batch.CronJob
	restore    *batch.Job
	claim      *core.PersistentVolumeClaim
	custom     []map[string]any // kinds that operators add to Kubernetes
}

func helmTemplate(name string, args ...string) (string, error) {
	cmd := exec.Command("helm", append([]string{"template", name, "../firn", "--namespace=firn", "--kube-version=v1.34.3"}, args...)...)
	var stderr strings.Builder
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("helm: %w: %s", err, &stderr)
	}
	return string(out), nil
}

func render(t *testing.T, name string, args ...string) (r release) {
	t.Helper()
	text, err := helmTemplate(name, args...)
	must(t, err)
	for document := range strings.SplitSeq(text, "\n---\n") {
		var head meta.TypeMeta
		must(t, yaml.Unmarshal([]byte(document), &head))
		switch head.APIVersion + " " + head.Kind {
		case "apps/v1 StatefulSet":
			r.nodes = decode[apps.StatefulSet](t, document)
		case "v1 ConfigMap":
			r.membership = decode[core.ConfigMap](t, document)
		case "v1 Service":
			r.services = append(r.services, decode[core.Service](t, document))
		case "policy/v1 PodDisruptionBudget":
			r.budget = decode[policy.PodDisruptionBudget](t, document)
		case "batch/v1 CronJob":
			r.backup = decode[batch.CronJob](t, document)
		case "batch/v1 Job":
			r.restore = decode[batch.Job](t, document)
		case "v1 PersistentVolumeClaim":
			r.claim = decode[core.PersistentVolumeClaim](t, document)
		case "cert-manager.io/v1 Issuer", "cert-manager.io/v1 Certificate", "monitoring.coreos.com/v1 PodMonitor":
			r.custom = append(r.custom, *decode[map[string]any](t, document))
		default:
			t.Fatalf("unknown kind of object:\n%s", document)
		}
	}
	return r
}

// decode refuses unknown and repeated fields, and names in the wrong case.
func decode[T any](t *testing.T, document string) *T {
	t.Helper()
	data, err := yaml.YAMLToJSONStrict([]byte(document))
	must(t, err)
	object := new(T)
	if faults, err := json.UnmarshalStrict(data, object); err != nil || len(faults) > 0 {
		t.Fatalf("%v %v in:\n%s", err, faults, document)
	}
	return object
}

// portNamed returns the number of a container's port, or 0.
func portNamed(c core.Container, name string) int32 {
	for _, p := range c.Ports {
		if p.Name == name {
			return p.ContainerPort
		}
	}
	return 0
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
