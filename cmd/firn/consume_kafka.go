package main

import (
	"context"
	"fmt"
	"log/slog"
	"strings"

	"github.com/spf13/pflag"

	"github.com/firndb/firn/cmd/firn/internal/escape"
	"github.com/firndb/firn/internal/connect/kafka"
)

type kafkaOptions struct {
	kafka.Target
	passwordFile string
}

func (o *kafkaOptions) add(f *pflag.FlagSet) {
	f.StringVar(&o.Brokers, "kafka", "", "comma-separated HOST:PORT addresses of the Kafka brokers to send each event to, as a CloudEvent")
	f.StringVar(&o.Topic, "topic", "", "with --kafka: topic to write to, which must already exist")
	f.BoolVar(&o.TLS, "kafka-tls", false, "connect to the brokers with TLS; implied by --kafka-ca and --kafka-cert")
	f.StringVar(&o.CA, "kafka-ca", "", "PEM file with the CA certificate for verifying the brokers (default: the system's CAs)")
	f.StringVar(&o.Cert, "kafka-cert", "", "PEM file with the client certificate to present to the brokers")
	f.StringVar(&o.Key, "kafka-key", "", "file with the private key for --kafka-cert")
	f.StringVar(&o.SASL, "kafka-sasl", "", "SASL mechanism for logging in to the brokers: PLAIN, SCRAM-SHA-256 or SCRAM-SHA-512")
	f.StringVar(&o.User, "kafka-user", "", "with --kafka-sasl: user name")
	f.StringVar(&o.passwordFile, "kafka-password-file", "", "with --kafka-sasl: file that contains the password (environment: "+kafka.PasswordVariable+")")
}

func (o *kafkaOptions) check(f *pflag.FlagSet) error {
	if !f.Changed("kafka") {
		if *o != (kafkaOptions{}) {
			return usage("--topic and the --kafka-* flags require --kafka BROKERS")
		}
		return nil
	}
	switch {
	case f.Changed("exec") || f.Changed("post"):
		return usage("--kafka cannot be combined with --exec or --post")
	case f.Changed("parallel") || f.Changed("batch"):
		return usage("--parallel and --batch cannot be combined with --kafka, which sends as many events at a time as the group's --in-flight allows")
	case o.passwordFile != "" && o.SASL == "":
		return usage("--kafka-password-file requires --kafka-sasl")
	}
	return nil
}

// kafkaConsumer returns what sends the group's events to Kafka until its context ends.
func (s *session) kafkaConsumer(o *consumeOptions, errs *shared, log *slog.Logger) (func(context.Context) error, error) {
	target := o.kafka.Target
	password, err := s.private(kafka.PasswordVariable, "--kafka-password-file", o.kafka.passwordFile)
	if err != nil {
		return nil, err
	}
	target.Password = strings.TrimRight(password, "\r\n")
	if err := target.Check(); err != nil {
		return nil, err
	}
	s.warnIfPublic(target.Key)
	note := func(line string) { fmt.Fprintln(errs, escape.Line("firn: "+line)) }
	if strings.EqualFold(target.SASL, "PLAIN") && !target.Encrypted() {
		note("warning: PLAIN without TLS sends the password unencrypted; add --kafka-tls")
	}
	relay := &kafka.Relay{DB: s.db, Group: o.group, Target: target, Note: note, Logger: log}
	if s.outage == nil { // brokers are waited for as long as the cluster is
		relay.GiveUp = s.timeout
	}
	return relay.Run, nil
}
