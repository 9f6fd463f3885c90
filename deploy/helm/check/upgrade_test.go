package check

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	apps "k8s.io/api/apps/v1"
	"sigs.k8s.io/yaml"
)

// serveInstalled starts an API server that has only this StatefulSet, and returns the
// flag that leads Helm to it.
func serveInstalled(t *testing.T, nodes *apps.StatefulSet) string {
	text, err := yaml.Marshal(nodes)
	must(t, err)
	installed, err := yaml.YAMLToJSON(text)
	must(t, err)
	resources := func(version string, kinds ...string) string {
		for i, kind := range kinds {
			kinds[i] = fmt.Sprintf(`{"name":"%ss","kind":%q,"namespaced":true,"verbs":["get"]}`, strings.ToLower(kind), kind)
		}
		return fmt.Sprintf(`{"kind":"APIResourceList","groupVersion":%q,"resources":[%s]}`, version, strings.Join(kinds, ","))
	}
	group := func(name string) string {
		return fmt.Sprintf(`{"name":%q,"versions":[{"groupVersion":"%[1]s/v1","version":"v1"}]}`, name)
	}
	answers := map[string]string{
		"/version":        `{"gitVersion":"v1.34.3","major":"1","minor":"34"}`,
		"/api":            `{"versions":["v1"]}`,
		"/apis":           `{"groups":[` + group("apps") + "," + group("batch") + "," + group("policy") + `]}`,
		"/api/v1":         resources("v1", "ConfigMap", "Service"),
		"/apis/apps/v1":   resources("apps/v1", "StatefulSet"),
		"/apis/batch/v1":  resources("batch/v1", "CronJob"),
		"/apis/policy/v1": resources("policy/v1", "PodDisruptionBudget"),

		"/apis/apps/v1/namespaces/firn/statefulsets/firn": string(installed),
	}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if answer, ok := answers[r.URL.Path]; ok {
			w.Header().Set("Content-Type", "application/json")
			fmt.Fprint(w, answer)
		} else {
			http.NotFound(w, r)
		}
	}))
	t.Cleanup(server.Close)
	config := filepath.Join(t.TempDir(), "config")
	must(t, os.WriteFile(config, fmt.Appendf(nil, `{current-context: c, contexts: [{name: c, context: {cluster: c}}], clusters: [{name: c, cluster: {server: %q}}]}`, server.URL), 0o600))
	return "--kubeconfig=" + config
}

func TestUpgradeWhileANodeIsDown(t *testing.T) {
	nodes := render(t, "firn").nodes
	for _, c := range []struct {
		ready   int32
		values  string
		refused bool
	}{
		{2, "image.tag=v3", true},
		{2, "cache=1GiB", true},
		{2, "image.tag=v3,updateStrategy=OnDelete", false},
		{2, "bootstrap=0,replicas=4,backup.keep=3", false}, // restarts nothing
		{3, "image.tag=v3", false},
		{0, "image.tag=v3", false},
	} {
		nodes.Status.ReadyReplicas = c.ready
		_, err := helmTemplate("firn", serveInstalled(t, nodes), "--dry-run=server", "--is-upgrade", "--disable-openapi-validation", "--set="+c.values)
		if refused := err != nil && strings.Contains(err.Error(), "only 2 of 3 nodes are ready"); refused != c.refused || err != nil && !refused {
			t.Errorf("%s with %d ready nodes: %v", c.values, c.ready, err)
		}
	}
}

func TestPauseBetweenRestarts(t *testing.T) {
	for version, want := range map[string]int32{"v1.27.0": 30, "v1.33.4-eks-1": 30, "v1.34.3-gke.1": 0, "v1.35.0": 0} {
		pod := render(t, "firn", "--kube-version="+version).nodes.Spec.Template.Spec
		if got := pod.Containers[0].ReadinessProbe.InitialDelaySeconds; got != want {
			t.Errorf("on %s readiness is delayed by %d s, want %d", version, got, want)
		}
	}
}
