//go:build integration

package main

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kfake"
)

func startKafka(t *testing.T, options ...kfake.Opt) (address string) {
	brokers, err := kfake.NewCluster(append(options, kfake.NumBrokers(1), kfake.SeedTopics(2, "orders"))...)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(brokers.Close)
	return brokers.ListenAddrs()[0]
}

func TestKafkaGuide(t *testing.T) {
	t.Parallel()
	page, err := os.ReadFile("../../docs/guides/integrations.md")
	if err != nil {
		t.Fatal(err)
	}
	_, section, _ := strings.Cut(string(page), "\n## Kafka\n")
	section, _, _ = strings.Cut(section, "\n## ")
	for _, problem := range runPage(t, strings.ReplaceAll(section, "localhost:9092", startKafka(t))) {
		t.Error(problem)
	}
}

func TestKafkaFlags(t *testing.T) {
	t.Parallel()
	o := startNodes(t, 1)
	o.want(0, "", "group", "create", "g", "--all")
	o.want(0, "", "append", "order-1", "--type", "Placed", "--data", "{}")
	password := filepath.Join(t.TempDir(), "password")
	if err := os.WriteFile(password, []byte("two words\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	good := []string{"consume", "g", "--until-caught-up", "--kafka", startKafka(t, kfake.EnableSASL(), kfake.Superuser("PLAIN", "u", "two words")),
		"--topic", "orders", "--kafka-sasl", "plain", "--kafka-user", "u", "--kafka-password-file", password}
	with := func(flag string) []string {
		line := slices.Clone(good)
		if i := slices.Index(line, strings.Split(flag, "=")[0]); i >= 0 {
			line = slices.Delete(line, i, i+2)
		}
		return append(line, flag)
	}
	for flag, words := range map[string]string{
		"--kafka=localhost":      "HOST:PORT",
		"--kafka=u:p@localhost":  "must not contain a user or password",
		"--topic=a b":            "not a valid topic name",
		"--exec=cat":             "cannot be combined with --exec",
		"--parallel=4":           "--in-flight",
		"--kafka-sasl=GSSAPI":    "use PLAIN",
		"--kafka-cert=a.crt":     "must be used together",
		"--kafka-ca=" + password: "contains no certificate",
	} {
		o.want(exitUsage, words, with(flag)...)
	}
	o.want(exitUsage, "flags require --kafka", "consume", "g", "--topic", "orders")
	o.want(exitUsage, "needs --topic", good[:5]...)
	o.want(exitUsage, "FIRN_KAFKA_PASSWORD", good[:len(good)-2]...)
	o.want(exitNotFound, "no topic other", with("--topic=other")...)
	o.want(0, "1 sent", good...)
}
