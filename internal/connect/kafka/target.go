package kafka

import (
	"crypto/tls"
	"crypto/x509"
	"net"
	"os"
	"regexp"
	"strconv"
	"strings"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl"
	"github.com/twmb/franz-go/pkg/sasl/plain"
	"github.com/twmb/franz-go/pkg/sasl/scram"

	"github.com/firndb/firn"
)

// PasswordVariable is the environment variable for the password of SASL.
const PasswordVariable = "FIRN_KAFKA_PASSWORD"

// Target is a topic, and how to reach it.
type Target struct {
	Brokers string // HOST:PORT, separated by commas
	Topic   string

	TLS           bool   // also implied by the files
	CA, Cert, Key string // paths of PEM files; without CA, the system's authorities are trusted

	SASL           string // the mechanism; "": none
	User, Password string
}

// Encrypted reports whether connections use TLS.
func (t *Target) Encrypted() bool { return t.TLS || t.CA != "" || t.Cert != "" || t.Key != "" }

// Check says what is wrong with the target, without connecting to it.
func (t *Target) Check() error {
	_, err := t.options()
	return err
}

var topicName = regexp.MustCompile(`^[A-Za-z0-9._-]{1,249}$`)

func invalid(format string, args ...any) error { return firn.Errorf(firn.ErrInvalid, format, args...) }

// options reads the files each time, so that a renewed certificate is used after an outage.
func (t *Target) options() ([]kgo.Opt, error) {
	seeds, err := t.seeds()
	if err != nil {
		return nil, err
	}
	if t.Topic == "" {
		return nil, invalid("--kafka needs --topic, the topic that gets the events")
	}
	if !topicName.MatchString(t.Topic) || t.Topic == "." || t.Topic == ".." {
		return nil, invalid("--topic %.260q is not a valid topic name; use up to 249 letters, digits, dots, underscores and hyphens", t.Topic)
	}
	options := []kgo.Opt{kgo.SeedBrokers(seeds...), kgo.DefaultProduceTopic(t.Topic)}
	if t.Encrypted() {
		config, err := t.tlsConfig()
		if err != nil {
			return nil, err
		}
		options = append(options, kgo.DialTLSConfig(config))
	}
	if t.SASL != "" || t.User != "" {
		mechanism, err := t.mechanism()
		if err != nil {
			return nil, err
		}
		options = append(options, kgo.SASL(mechanism))
	}
	return options, nil
}

func (t *Target) seeds() ([]string, error) {
	if strings.Contains(t.Brokers, "@") { // not quoted, because it may hold a password
		return nil, invalid("--kafka must not contain a user or password; use --kafka-user, and put the password in %s", PasswordVariable)
	}
	seeds := strings.Split(t.Brokers, ",")
	for i := range seeds {
		seeds[i] = strings.TrimSpace(seeds[i])
		host, port, err := net.SplitHostPort(seeds[i])
		number, portErr := strconv.ParseUint(port, 10, 16)
		if err != nil || portErr != nil || host == "" || number == 0 {
			return nil, invalid("--kafka: %.200q is not a valid broker address; use HOST:PORT, or a comma-separated list", seeds[i])
		}
	}
	return seeds, nil
}

func (t *Target) tlsConfig() (*tls.Config, error) {
	config := &tls.Config{MinVersion: tls.VersionTLS12}
	if t.CA != "" {
		text, err := os.ReadFile(t.CA)
		if err != nil {
			return nil, invalid("--kafka-ca: %v", err)
		}
		config.RootCAs = x509.NewCertPool()
		if !config.RootCAs.AppendCertsFromPEM(text) {
			return nil, invalid("--kafka-ca %s contains no certificate; use a PEM file", t.CA)
		}
	}
	if (t.Cert == "") != (t.Key == "") {
		return nil, invalid("--kafka-cert and --kafka-key must be used together")
	}
	if t.Cert != "" {
		pair, err := tls.LoadX509KeyPair(t.Cert, t.Key)
		if err != nil {
			return nil, invalid("--kafka-cert %s with --kafka-key %s: %v; use PEM files, and a key without a password", t.Cert, t.Key, err)
		}
		config.Certificates = []tls.Certificate{pair}
	}
	return config, nil
}

func (t *Target) mechanism() (sasl.Mechanism, error) {
	var m sasl.Mechanism
	switch strings.ToUpper(t.SASL) {
	case "PLAIN":
		m = plain.Auth{User: t.User, Pass: t.Password}.AsMechanism()
	case "SCRAM-SHA-256":
		m = scram.Auth{User: t.User, Pass: t.Password}.AsSha256Mechanism()
	case "SCRAM-SHA-512":
		m = scram.Auth{User: t.User, Pass: t.Password}.AsSha512Mechanism()
	default:
		return nil, invalid("--kafka-sasl %.40q is not supported; use PLAIN, SCRAM-SHA-256 or SCRAM-SHA-512", t.SASL)
	}
	if t.User == "" || t.Password == "" {
		return nil, invalid("--kafka-sasl needs --kafka-user, and a password in %s or --kafka-password-file", PasswordVariable)
	}
	return m, nil
}
