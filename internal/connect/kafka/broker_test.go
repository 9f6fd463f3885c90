//go:build integration && kafka

package kafka

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/server/servertest"
)

const brokerProperties = `process.roles=broker,controller
node.id=1
log.dirs=%[1]s/data
controller.quorum.voters=1@%[2]s
controller.listener.names=CONTROLLER
listeners=CONTROLLER://%[2]s,PLAINTEXT://%[3]s,SASL_PLAINTEXT://%[4]s
listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,SASL_PLAINTEXT:SASL_PLAINTEXT
sasl.enabled.mechanisms=SCRAM-SHA-512
listener.name.sasl_plaintext.scram-sha-512.sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required;
broker.heartbeat.interval.ms=300
broker.session.timeout.ms=3000
log.cleaner.enable=false
`

// broker is a real Kafka of one node, from the jars in the directory FIRN_KAFKA_JARS.
type broker struct {
	t           *testing.T
	properties  string
	plain, sasl string
	process     *exec.Cmd
	log         servertest.Log
}

func newBroker(t *testing.T) *broker {
	if os.Getenv("FIRN_KAFKA_JARS") == "" {
		t.Fatal("FIRN_KAFKA_JARS is not set; run .ci/run kafka")
	}
	dir := t.TempDir()
	b := &broker{t: t, properties: filepath.Join(dir, "properties"), plain: servertest.FreeAddress(t), sasl: servertest.FreeAddress(t)}
	must(t, os.WriteFile(b.properties, fmt.Appendf(nil, brokerProperties, dir, servertest.FreeAddress(t), b.plain, b.sasl), 0o600))
	t.Cleanup(func() {
		if b.process != nil {
			kill(b.process)
		}
		if t.Failed() {
			t.Log(b.log.String())
		}
	})
	must(t, b.java("kafka.tools.StorageTool", "format", "--cluster-id", "ZmlybmZpcm5maXJuZmlybg", "--config", b.properties,
		"--add-scram", "SCRAM-SHA-512=[name=firn,password=hunter2]").Run())
	b.start()
	return b
}

func (b *broker) java(args ...string) *exec.Cmd {
	jars := filepath.Join(os.Getenv("FIRN_KAFKA_JARS"), "*")
	cmd := exec.Command("java", append([]string{"-Xmx512m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-cp", jars}, args...)...)
	cmd.Stdout, cmd.Stderr = &b.log, &b.log
	return cmd
}

func (b *broker) start() {
	b.process = b.java("kafka.Kafka", b.properties)
	must(b.t, b.process.Start())
}

func kill(cmd *exec.Cmd) {
	_ = cmd.Process.Kill() // it may have ended
	_ = cmd.Wait()         // says that it was killed
}

func (b *broker) createTopic(name string) Target {
	cl, err := kgo.NewClient(kgo.SeedBrokers(b.plain))
	must(b.t, err)
	defer cl.Close()
	request := kmsg.NewPtrCreateTopicsRequest()
	request.Topics = []kmsg.CreateTopicsRequestTopic{{Topic: name, NumPartitions: 6, ReplicationFactor: 1}}
	target := Target{Brokers: b.plain, Topic: name}
	testenv.Await(b.t, "the topic is there", func() bool {
		answer, err := request.RequestWith(b.t.Context(), cl)
		return err == nil && answer.Topics[0].ErrorCode == kerr.TopicAlreadyExists.Code && target.probe(b.t.Context(), cl) == nil
	})
	return target
}

// TestRealBroker: the consumer is killed three times, and the broker once. Only an event that is
// too large is parked.
func TestRealBroker(t *testing.T) {
	const streams, events = 200, 100
	b := newBroker(t)
	node := servertest.Start(t, 1)
	db := node.Dial()
	// Each kill of a consumer costs one event an attempt, and nothing else may.
	_, err := db.CreateGroup(t.Context(), firn.Group{Name: "g", All: true, MaxAttempts: 4, Lease: 2 * time.Second, RetryMin: time.Millisecond, RetryMax: time.Millisecond})
	must(t, err)
	program := servertest.Binary(t)
	target := b.createTopic("events")
	t.Setenv(PasswordVariable, "hunter2")
	args := []string{"consume", "g", "--addr", node.Address(0), "--kafka", b.sasl, "--topic", "events", "--kafka-sasl", "SCRAM-SHA-512", "--kafka-user", "firn"}
	with := func(flag, value string) []string {
		changed := slices.Clone(args)
		changed[slices.Index(args, flag)+1] = value
		return changed
	}
	start := func() *exec.Cmd {
		cmd := exec.CommandContext(t.Context(), program, args...)
		cmd.Stderr = &b.log
		must(t, cmd.Start())
		return cmd
	}
	info := func() firn.GroupInfo {
		info, err := db.GroupInfo(t.Context(), "g")
		must(t, err)
		return info
	}

	fill(t, db, streams, events-1)
	servertest.Firn(t, "", with("--kafka-user", "nobody")...).Want(t, 8, "Kafka refused the user")
	servertest.Firn(t, "", with("--kafka-sasl", "PLAIN")...).Want(t, 8, "does not offer SASL with PLAIN")
	servertest.Firn(t, "", with("--topic", "other")...).Want(t, 4, "Kafka has no topic other")
	servertest.Firn(t, "", "consume", "g", "--addr", node.Address(0), "--kafka", b.sasl, "--topic", "events").Want(t, 8, "--kafka-sasl")
	for round := range 3 {
		consumer := start()
		testenv.Await(t, "the consumer makes progress", func() bool { return info().Passed > firn.Position(3000*(round+1)) })
		kill(consumer)
	}

	consumer := start()
	defer kill(consumer)
	testenv.Await(t, "the consumer has caught up", func() bool { return info().Lag == 0 })
	kill(b.process)
	fill(t, db, streams, 1)
	testenv.Await(t, "the consumer waits", func() bool { return info().Consumers == 0 })
	b.start()
	appendTo(t, db, "large", firn.Draft{Type: "T", ContentType: "image/png", Data: noise(t, firn.EventBytesMax)})
	must(t, catchUp(t, db, func(ctx context.Context) error { <-ctx.Done(); return nil }))
	wantGroup(t, db, 0, 1)
	t.Logf("kafka: %d events in order, %d repetitions", streams*events, wantInOrder(t, target, streams, events))
}
