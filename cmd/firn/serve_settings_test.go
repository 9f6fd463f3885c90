//go:build integration

package main

import (
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn/server"
)

const someSettings = "id: n1\ndir: data\nlisten: 127.0.0.1:1\npeer: 127.0.0.1:2\n"

func settingsFile(t *testing.T, text string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "firn.yaml")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func (c *cli) served(args ...string) (server.Config, result) {
	c.t.Helper()
	l := &fakeLauncher{}
	r := c.runUntilReady(l, append([]string{"serve"}, args...)...)
	if r.status != exitDone {
		c.t.Fatalf("exit %d: %s", r.status, r.err)
	}
	return l.started[0], r
}

func TestSettingsPrecedence(t *testing.T) {
	t.Parallel()
	c := newCLI(t)
	path := settingsFile(t, "\uFEFF"+strings.ReplaceAll(someSettings+`cache: 1GiB
heartbeat: 1s
purge-within: 7d
audit: yes
views: false
scavenge: off
http-host: [a.example, b.example]
cors-origin: [https://file.example]
bootstrap:
  - n1=127.0.0.1:2
`, "\n", "\r\n"))
	c.env["FIRN_SERVE_CONFIG"], c.env["FIRN_SERVE_CACHE"], c.env["FIRN_SERVE_HEARTBEAT"] = path, "2GiB", "2s"
	got, _ := c.served("--heartbeat", "3s", "--cors-origin", "https://flag.example")
	if got.Heartbeat != 3*time.Second || got.CacheBytes != 2<<30 || got.PurgeWithin != 7*24*time.Hour || !got.Audit || !got.NoViews || !got.Scavenge.Off {
		t.Errorf("%+v", got)
	}
	if got.Dir != filepath.Join(filepath.Dir(path), "data") || len(got.Bootstrap) != 1 || len(got.HTTP.Hosts) != 2 || !slices.Equal(got.HTTP.CORSOrigins, []string{"https://flag.example"}) {
		t.Errorf("%+v", got)
	}

	c.env["FIRN_SERVE_JOIN"] = "127.0.0.1:9"
	if got, _ = c.served(); got.Bootstrap != nil || got.Join != "127.0.0.1:9" {
		t.Errorf("a node that is told to join begins a cluster of %v", got.Bootstrap)
	}
}

func TestJoinAsAList(t *testing.T) {
	t.Parallel()
	got, _ := newCLI(t).served("--config", settingsFile(t, someSettings+"join: [127.0.0.1:8, 127.0.0.1:9]\n"))
	if got.Join != "127.0.0.1:8,127.0.0.1:9" {
		t.Errorf("it joins %q", got.Join)
	}
}

func TestJoinTokenFromSettings(t *testing.T) {
	t.Parallel()
	c := newCLI(t)
	path := settingsFile(t, someSettings+"token-file: "+settingsFile(t, "from-file\n"))
	if got, _ := c.served("--config", path); got.JoinToken != "from-file" {
		t.Errorf("the token is %q", got.JoinToken)
	}
	c.env["FIRN_TOKEN"] = "from-environment"
	if got, _ := c.served("--config", path); got.JoinToken != "from-environment" {
		t.Errorf("the token is %q", got.JoinToken)
	}
}

func TestWrongSettings(t *testing.T) {
	t.Parallel()
	c := newCLI(t)
	for text, want := range map[string]string{
		"require-user: true":                      `firn.yaml: line 5: there is no setting "require-user"; did you mean "require-users"?`,
		"bucket_url: s3://b/HIDDEN":               `did you mean "bucket"?`,
		"bucket-key-file: HIDDEN":                 `did you mean "bucket-key"?`,
		"FIRN_SERVE_CACHE: 1GiB":                  `did you mean "cache"?`,
		"bucket: {url: HIDDEN}":                   "bucket takes one value, not a mapping",
		"token: HIDDEN":                           "token-file",
		"check: true":                             `there is no setting "check"`,
		"bucket:":                                 "bucket has no value",
		"bucket: ${BUCKET}":                       "set FIRN_SERVE_BUCKET instead",
		"tls: ~/certs":                            "only a shell expands",
		"tls: s3://certs":                         "a local directory is required",
		"heartbeat: 300":                          `"300" is not a duration with a unit`,
		"audit: maybe":                            "not true or false",
		"cache: 1GB":                              "is not a valid size",
		"id: n2":                                  "occurs twice",
		"max-event: 5":                            "use 1024 to",
		"bucket-key: key":                         "requires --bucket",
		"log-level: loud":                         "use debug, info, warn or error",
		"log-format: xml":                         "use text or json",
		"max-query-time: 0s":                      "use a positive duration",
		"slow-query: 0s":                          "use a positive duration",
		"bucket: s3://a:HIDDEN@b/c":               "must not include credentials",
		"http: 0.0.0.0:3":                         "is not loopback",
		"http: 127.0.0.1:1":                       "two listeners have the address",
		"join: http://127.0.0.1:9":                "not of the form host:port",
		"advertise: 127.0.0.1:abc":                "is not a port",
		"audit: true":                             "so --bootstrap or --join is required",
		"admin-token-file: /none":                 "no such file",
		"audit: true\nviews: true\n- cache: 1GiB": "not YAML: line 7:",
		"tls: missing":                            "missing",
		"---\nid: n2":                             "a second YAML document",
	} {
		r := c.run("", "serve", "--check", "--config", settingsFile(t, someSettings+text))
		if r.status != exitUsage || !strings.Contains(r.err, want) || strings.Contains(r.out+r.err, "HIDDEN") {
			t.Errorf("%s: exit %d: %s", text, r.status, r.err)
		}
	}
	if r := c.run("", "serve", "--config", settingsFile(t, "AWS_SECRET_ACCESS_KEY=HIDDEN1\nA=b\n")); !strings.Contains(r.err, "NAME=VALUE") || strings.Contains(r.err, "HIDDEN1") {
		t.Errorf("a file of variables: %s", r.err)
	}
	c.fails(exitUsage, "none.yaml: no such file", "serve", "--config", "none.yaml")
	c.fails(exitUsage, "--id is required", "serve", "--config", settingsFile(t, "# only a comment\n"))
}

func TestCheckPrintsSettings(t *testing.T) {
	t.Parallel()
	c := newCLI(t)
	path := settingsFile(t, someSettings+"memory: 4GiB\nlog-format: json\njoin: 127.0.0.1:9\n")
	c.env["FIRN_TOKEN"] = "HIDDEN"
	out := c.ok("serve", "--config", path, "--check", "-o", "text")
	for _, want := range []string{"id\tfile\tn1\n", "advertise\tdefault\t127.0.0.1:1\n", "cache\tdefault\t1GiB\n", "config\tflag\t" + path, "slow-query\tdefault\t1s\n", "token-file\tenvironment\t(FIRN_TOKEN)\n"} {
		if !strings.Contains(out, want) || strings.Contains(out, "HIDDEN") {
			t.Errorf("%q is not in\n%s", want, out)
		}
	}
}

func TestUnknownVariables(t *testing.T) {
	t.Parallel()
	path := settingsFile(t, someSettings+"join: 127.0.0.1:9\naudit: true\n")
	for entry, want := range map[string]string{
		"FIRN_SERVE_REQUIRE_USER=true":      "did you mean FIRN_SERVE_REQUIRE_USERS?",
		"firn_serve_require_users=true":     "did you mean FIRN_SERVE_REQUIRE_USERS?",
		"FIRN_SERVE_REQUIRE-USERS=true":     "did you mean FIRN_SERVE_REQUIRE_USERS?",
		"FIRN_SERVER_REQUIRE_USERS=true":    "did you mean FIRN_SERVE_REQUIRE_USERS?",
		"FRIN_SERVE_REQUIRE_USERS=true":     "did you mean FIRN_SERVE_REQUIRE_USERS?",
		"FIRN_REQUIRE_USERS=true":           "did you mean FIRN_SERVE_REQUIRE_USERS?",
		"FIRN_SERVEREQUIRE_USERS=true":      "did you mean FIRN_SERVE_REQUIRE_USERS?",
		"FIRNDB_SERVE_REQUIRE_USERS=true":   "did you mean FIRN_SERVE_REQUIRE_USERS?",
		"FIRN_TLS_DIR=HIDDEN":               "did you mean FIRN_SERVE_TLS?",
		"FIRN_REQUIRE_USER=1":               "did you mean FIRN_SERVE_REQUIRE_USERS?",
		"FIRN_SERVE_BUCKET_URL=s3://HIDDEN": "did you mean FIRN_SERVE_BUCKET?",
		"FIRN_ISSUERS_FILE=HIDDEN":          "did you mean FIRN_SERVE_ISSUERS?",
		"FIRN_SERVER_CACHE=1GiB":            "did you mean FIRN_SERVE_CACHE?",
		"FIRN_SERVE_PASSWORD=HIDDEN":        "FIRN_SERVE_PASSWORD is not a setting",
		"FIRN_SERVE_PORT=7400":              "FIRN_SERVE_PORT is not a setting",
	} {
		c := newCLI(t)
		name, value, _ := strings.Cut(entry, "=")
		c.env[name] = value
		for _, mode := range []string{"--check", "--check=false"} {
			if r := c.fails(exitUsage, want, "serve", "--config", path, mode); strings.Contains(r.err, "HIDDEN") {
				t.Errorf("the error has the value: %s", r.err)
			}
		}
	}

	c := newCLI(t)
	for _, service := range []string{"FIRN", "FIRN_0", "FIRN_SERVE", "FIRN_SERVER", "FIRN_SERVE_HTTP", "FIRN_TLS"} {
		for name, value := range map[string]string{
			"SERVICE_HOST": "10.0.0.1", "SERVICE_PORT": "7400", "SERVICE_PORT_HTTP": "7420", "PORT": "tcp://10.0.0.1:7400",
			"PORT_7400_TCP": "tcp://10.0.0.1:7400", "PORT_7400_TCP_ADDR": "10.0.0.1", "NAME": "/web/firn", "ENV_FIRN_SERVE_TLS": "/tls",
		} {
			c.env[service+"_"+name] = value
		}
	}
	for name := range strings.FieldsSeq("BIN SEED LONG VIEWS BACKUPS ID TYPE GROUP URL CONFIRM DIR HTTP JOIN VERSION SERVERS SERVER_PID SERVERTEST_NODE TLS_SERVER_NAME AUDIT BUCKET BUCKET_URL BUCKET_KEY") {
		c.env["FIRN_"+name] = "1"
	}
	c.env["FIRN_CONFIG_DIR"], c.env["FIRN_TLS"], c.env["FIRN_SERVE_REQUIRE_USER"] = t.TempDir(), "false", ""
	c.served("--config", path)
}

func TestLogSettings(t *testing.T) {
	t.Parallel()
	c := newCLI(t)
	path := settingsFile(t, someSettings+"log-format: json\n")
	if _, r := c.served("--config", path, "--log-level", "warn"); r.err != "" {
		t.Errorf("at the level warn, the log has %s", r.err)
	}
	_, r := c.served("--config", path)
	failed := c.run("", "serve", "--config", path, "--max-event", "1")
	lines := slices.Collect(strings.Lines(r.err + failed.err))
	for _, line := range lines {
		var entry struct{ Time, Level, Msg string }
		if err := json.Unmarshal([]byte(line), &entry); err != nil || entry.Time == "" || entry.Level == "" || entry.Msg == "" {
			t.Errorf("%v: %s", err, line)
		}
	}
	if len(lines) < 3 || failed.status != exitUsage || !strings.Contains(failed.err, `"level":"ERROR"`) {
		t.Errorf("exit %d, log:\n%s", failed.status, lines)
	}
}

func TestCheckRefusesUnsafeIssuers(t *testing.T) {
	t.Parallel()
	issuers := settingsFile(t, "- {issuer: 'http://127.0.0.1:1', audience: firn, users: [{subject: /email, user: staff}]}")
	r := newCLI(t).fails(exitUsage, "allow-email: true", "serve", "--check", "--config", settingsFile(t, deployed(t, "systemd/firn.yaml")), "--issuers", issuers)
	if !strings.Contains(r.err, "/email") || strings.Contains(r.out, "/email") {
		t.Errorf("stdout: %s\nstderr: %s", r.out, r.err)
	}
}
