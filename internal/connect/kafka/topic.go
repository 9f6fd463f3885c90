package kafka

import (
	"context"
	"errors"
	"fmt"
	"net"
	"strconv"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/firndb/firn"
)

// settings are what matters of a topic's configuration.
type settings struct {
	batchBytesMax int32
	compacted     bool
}

// The default of max.message.bytes in old brokers, and the least that the client accepts.
const (
	batchBytesDefault = 1_000_012
	batchBytesMin     = 512
)

// probe checks that the topic exists, and that the leader of each partition answers. It
// never creates the topic: the number of partitions is a decision that must last.
func (t *Target) probe(ctx context.Context, cl *kgo.Client) error {
	request := kmsg.NewPtrMetadataRequest()
	request.Topics = []kmsg.MetadataRequestTopic{{Topic: &t.Topic}}
	metadata, err := request.RequestWith(ctx, cl)
	if err != nil {
		return t.explain(err)
	}
	leaders := map[int32]bool{}
	for _, topic := range metadata.Topics {
		err := kerr.ErrorForCode(topic.ErrorCode)
		if errors.Is(err, kerr.UnknownTopicOrPartition) {
			return firn.Errorf(firn.ErrNotFound, "Kafka has no topic %s; create it: kafka-topics.sh --bootstrap-server %s --create --topic %[1]s --partitions N", t.Topic, t.Brokers)
		}
		if err != nil {
			return t.explain(err)
		}
		for _, p := range topic.Partitions {
			if p.Leader < 0 {
				return &away{fmt.Errorf("partition %d of the topic %s has no leader", p.Partition, t.Topic)}
			}
			leaders[p.Leader] = true
		}
	}
	for _, b := range metadata.Brokers {
		if !leaders[b.NodeID] {
			continue
		}
		if _, err := cl.Broker(int(b.NodeID)).Request(ctx, request); err != nil {
			address := net.JoinHostPort(b.Host, strconv.Itoa(int(b.Port)))
			return t.explain(fmt.Errorf("broker %d, whose advertised.listeners says %s: %w", b.NodeID, address, err))
		}
	}
	return nil
}

// describe asks for the topic's settings. That needs a right which writers often lack, so
// without an answer it returns the defaults.
func (t *Target) describe(ctx context.Context, cl *kgo.Client) settings {
	s := settings{batchBytesMax: batchBytesDefault}
	request := kmsg.NewPtrDescribeConfigsRequest()
	request.Resources = []kmsg.DescribeConfigsRequestResource{{ResourceType: kmsg.ConfigResourceTypeTopic, ResourceName: t.Topic}}
	answer, err := request.RequestWith(ctx, cl)
	if err != nil || len(answer.Resources) != 1 {
		return s
	}
	for _, c := range answer.Resources[0].Configs {
		switch {
		case c.Value == nil:
		case c.Name == "cleanup.policy":
			s.compacted = strings.Contains(*c.Value, "compact")
		case c.Name == "max.message.bytes":
			if n, err := strconv.ParseInt(*c.Value, 10, 32); err == nil {
				s.batchBytesMax = min(max(int32(n), batchBytesMin), batchBytesDefault)
			}
		}
	}
	return s
}
