//go:build integration

package main

import (
	"encoding/json"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server"
)

const deployDir = "../../deploy"

func deployed(t *testing.T, name string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(deployDir, name))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// TestDeployedMetrics holds the metrics that alerts and dashboard name against
// those that docs/generated/metrics.md lists, which are those that a node serves.
func TestDeployedMetrics(t *testing.T) {
	t.Parallel()
	page, err := os.ReadFile("../../docs/generated/metrics.md")
	if err != nil {
		t.Fatal(err)
	}
	kinds := map[string]string{}
	for _, row := range regexp.MustCompile("(?m)^\\| `(firn_\\w+)` \\| (\\w+) ").FindAllStringSubmatch(string(page), -1) {
		kinds[row[1]] = row[2]
	}
	var results []string
	for _, k := range firn.Kinds() {
		results = append(results, k.String())
	}
	expressions := append(dashboardExpressions(t), alertExpressions(t)...)
	for _, e := range expressions {
		for _, name := range regexp.MustCompile(`\bfirn_\w+`).FindAllString(e, -1) {
			of, part := name, ""
			for _, suffix := range []string{"_bucket", "_sum", "_count"} {
				if base, ok := strings.CutSuffix(name, suffix); ok {
					of, part = base, suffix
				}
			}
			if kind := kinds[of]; kind == "" || (part != "") != (kind == "histogram") {
				t.Errorf("%s: there is no metric %s (%s is a %q)", e, name, of, kind)
			}
		}
		for _, list := range regexp.MustCompile(`result=~?"([^"]+)"`).FindAllStringSubmatch(e, -1) {
			for result := range strings.SplitSeq(list[1], "|") {
				if result != "ok" && !slices.Contains(results, result) {
					t.Errorf("%s: no append ends with %q", e, result)
				}
			}
		}
		if strings.Count(e, "(") != strings.Count(e, ")") || strings.Count(e, "{") != strings.Count(e, "}") {
			t.Errorf("%s: a bracket is missing", e)
		}
	}
	if len(expressions) < 20 {
		t.Errorf("only %d expressions were found", len(expressions))
	}
}

func dashboardExpressions(t *testing.T) (all []string) {
	t.Helper()
	var d struct {
		Panels []struct {
			Title   string
			Targets []struct{ Expr string }
		}
	}
	if err := json.Unmarshal([]byte(deployed(t, "grafana.json")), &d); err != nil {
		t.Fatal(err)
	}
	for _, p := range d.Panels {
		if p.Title == "" || len(p.Targets) == 0 {
			t.Errorf("the panel %q shows nothing", p.Title)
		}
		for _, target := range p.Targets {
			all = append(all, target.Expr)
		}
	}
	return all
}

func alertExpressions(t *testing.T) (all []string) {
	t.Helper()
	var f struct {
		Groups []struct {
			Rules []struct {
				Alert       string            `yaml:"alert"`
				Expr        string            `yaml:"expr"`
				Annotations map[string]string `yaml:"annotations"`
			} `yaml:"rules"`
		} `yaml:"groups"`
	}
	if err := yaml.Unmarshal([]byte(deployed(t, "alerts.yaml")), &f); err != nil {
		t.Fatal(err)
	}
	for _, g := range f.Groups {
		for _, r := range g.Rules {
			if r.Alert == "" || r.Annotations["summary"] == "" {
				t.Errorf("the alert %q says nothing", r.Alert)
			}
			all = append(all, r.Expr)
		}
	}
	return all
}

// TestDeployedNodes starts what the compose file says, up to the ports.
func TestDeployedNodes(t *testing.T) {
	t.Parallel()
	var compose struct {
		Services map[string]struct {
			Command []string `yaml:"command"`
			Volumes []string `yaml:"volumes"`
		} `yaml:"services"`
	}
	if err := yaml.Unmarshal([]byte(deployed(t, "compose.yaml")), &compose); err != nil {
		t.Fatal(err)
	}
	var started []server.Config
	for _, name := range []string{"n1", "n2", "n3"} {
		l := &fakeLauncher{}
		if r := newCLI(t).runUntilReady(l, compose.Services[name].Command...); r.status != exitDone {
			t.Fatalf("%s: exit %d: %s", name, r.status, r.err)
		}
		c := l.started[0]
		if c.ID != name || c.TLS != "/certs" || c.Dir != "/data" || !slices.Contains(compose.Services[name].Volumes, "./data/"+name+":/data") {
			t.Errorf("%s: %+v", name, c)
		}
		started = append(started, c)
	}
	for _, c := range started {
		if !slices.Equal(c.Bootstrap, started[0].Bootstrap) || !slices.Contains(c.Bootstrap, server.Member{ID: c.ID, Peer: c.Listen.Peer}) {
			t.Errorf("%s begins a cluster of %+v", c.ID, c.Bootstrap)
		}
	}
}

// TestDeployedBackup runs the command of the manifest's CronJob.
func TestDeployedBackup(t *testing.T) {
	t.Parallel()
	_, job, _ := strings.Cut(deployed(t, "kubernetes.yaml"), "kind: CronJob")
	var args []string
	if err := yaml.Unmarshal([]byte(regexp.MustCompile(`( +- backup\n)( +- .*\n)+`).FindString(job)), &args); err != nil {
		t.Fatal(err)
	}
	args[slices.Index(args, "/backups/firn")] = t.TempDir()
	o := startNodes(t, 1)
	o.want(exitDone, "", "append", "order-1", "--type", "Placed")
	o.want(exitDone, `"position":1,`, args...)
}

// TestDeployedSettings gives firn serve the packages' file: as it is, and with its examples switched on.
func TestDeployedSettings(t *testing.T) {
	t.Parallel()
	c, text := newCLI(t), deployed(t, "systemd/firn.yaml")
	c.ok("serve", "--check", "--config", settingsFile(t, text))
	text = regexp.MustCompile(`(?m)^#([a-z-]+:)`).ReplaceAllString(text, "$1")
	if got, _ := c.served("--config", settingsFile(t, text), "--join", "10.0.0.3:7400"); got.TLS == "" || got.Bucket.KeyFile == "" {
		t.Errorf("the examples give %+v", got)
	}
}

// TestImageHasAuthorities: an image without them trusts no webhook with TLS.
func TestImageHasAuthorities(t *testing.T) {
	t.Parallel()
	if !strings.Contains(deployed(t, "Containerfile"), "COPY --from=build /etc/ssl/certs/ca-certificates.crt /etc/ssl/certs/\n") {
		t.Error("the image has no certificates of authorities")
	}
}
