//go:build integration

package main

import (
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/firndb/firn/server"
)

// TestBucketKeepsSecrets runs a node whose bucket refuses it. It sets variables, and so is not parallel.
func TestBucketKeepsSecrets(t *testing.T) {
	const secret, session = "the-secret-access-key", "the-session-token"
	for name, value := range map[string]string{
		"AWS_EC2_METADATA_DISABLED": "true", "AWS_REGION": "us-east-1",
		"AWS_ACCESS_KEY_ID": "test", "AWS_SECRET_ACCESS_KEY": secret, "AWS_SESSION_TOKEN": session,
	} {
		t.Setenv(name, value)
	}
	provider := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(http.StatusForbidden)
		fmt.Fprint(w, "<Error><Code>SignatureDoesNotMatch</Code><Message>wrong signature</Message></Error>")
	}))
	t.Cleanup(provider.Close)
	t.Setenv("AWS_ENDPOINT_URL_S3", provider.URL) // if a command lost the endpoint, it would ask AWS
	log, err := os.Create(filepath.Join(t.TempDir(), "log"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { log.Close() })
	keyFile, key := newKeyFile(t)
	const url = "s3://hidden-name/shop"
	o := startWithBucket(t, t.TempDir(), server.Bucket{URL: url, Endpoint: provider.URL, KeyFile: keyFile}, slog.NewTextHandler(log, &slog.HandlerOptions{Level: slog.LevelDebug}))
	o.want(0, "", "append", "order-1", "--type", "T")

	shown := o.await(`"trouble":"`, "bucket", "status")
	for _, args := range [][]string{{"status"}, {"bucket", "verify", "--bucket-key", keyFile}, {"bucket", "verify", "--bucket-key", key}} {
		r := o.run("", args...)
		shown += r.out + r.err
	}
	o.want(exitUnavailable, "the backups were not dropped", "scavenge", "--purge", "--drop-backups")
	for path, part := range map[string]string{"/metrics": "firn_bucket_trouble 1", "/v1/cluster": url, "/console/": url, "/health/ready": "has an error"} {
		page := fetchPage(t, "http://"+o.Configs[0].Listen.HTTP+path)
		if shown += page; !strings.Contains(page, part) {
			t.Errorf("%s lacks %s:\n%s", path, part, page)
		}
	}
	logged, err := os.ReadFile(log.Name())
	if err != nil {
		t.Fatal(err)
	}
	for _, text := range []string{secret, session, key} {
		if strings.Contains(shown+string(logged), text) {
			t.Errorf("%s is shown or logged:\n%s%s", text, shown, logged)
		}
	}

	// Where the backups are is only for those who look after them.
	admin := o.addUser("root", "--role", "admin")
	for right, sees := range map[string]bool{"metrics": false, "backup": true, "operate": true} {
		r := o.run("", "status", "--token-file", o.addUser(right+"-user", "--allow", right, "--token-file", admin))
		if !strings.Contains(r.out, `"trouble":"`) || strings.Contains(r.out, "hidden-name") != sees || strings.Contains(r.out, provider.URL) != sees {
			t.Errorf("with the right %s: %s%s", right, r.out, r.err)
		}
	}
}

// addUser returns the file with the new user's token.
func (o *overTCP) addUser(args ...string) string {
	o.t.Helper()
	r := o.run("", append([]string{"user", "create"}, args...)...)
	var user struct{ Token string }
	if err := json.Unmarshal([]byte(r.out), &user); err != nil {
		o.t.Fatalf("%v: %s", err, r.err)
	}
	return file(o.t, user.Token)
}

func fetchPage(t *testing.T, url string) string {
	t.Helper()
	answer, err := http.Get(url)
	if err != nil {
		t.Fatal(err)
	}
	defer answer.Body.Close()
	body, err := io.ReadAll(answer.Body)
	if err != nil {
		t.Fatal(err)
	}
	return string(body)
}
