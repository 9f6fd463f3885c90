package kafka

import (
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/syserr"
)

// away is a failure that may pass by itself.
type away struct{ error }

func (a *away) Unwrap() error { return a.error }

// explain turns an error of the Kafka client into an *away, or into a refusal that says
// what to do.
func (t *Target) explain(err error) error {
	var (
		untrusted *tls.CertificateVerificationError
		network   *net.OpError
		answer    *kerr.Error
	)
	switch {
	case errors.Is(err, kerr.SaslAuthenticationFailed):
		return firn.Errorf(firn.ErrUnauthenticated, "Kafka refused the user %q with %s; check --kafka-user, --kafka-sasl, and the password in %s or --kafka-password-file", t.User, t.SASL, PasswordVariable)
	case errors.Is(err, kerr.UnsupportedSaslMechanism), errors.Is(err, kerr.IllegalSaslState):
		return firn.Errorf(firn.ErrUnauthenticated, "Kafka does not offer SASL with %s at %s; use a different --kafka-sasl, or the port of another listener (%v)", t.SASL, t.Brokers, err)
	case errors.Is(err, kerr.TopicAuthorizationFailed):
		return firn.Errorf(firn.ErrForbidden, "Kafka does not let this user write to the topic %s; grant it: kafka-acls.sh --add --allow-principal User:NAME --operation Write --topic %[1]s", t.Topic)
	case errors.Is(err, kerr.ClusterAuthorizationFailed):
		return firn.Errorf(firn.ErrForbidden, "Kafka does not let this user be an idempotent producer; grant Write on the topic %s, and before Kafka 2.8 also IdempotentWrite on the cluster", t.Topic)
	case errors.As(err, &untrusted):
		return firn.Errorf(firn.ErrUnauthenticated, "a broker's certificate is not trusted: %v; pass its CA certificate with --kafka-ca, and use a host name from the certificate in --kafka", untrusted.Err)
	case errors.As(err, new(tls.RecordHeaderError)):
		return invalid("Kafka does not use TLS at %s; use the port of a TLS listener", t.Brokers)
	case errors.As(err, &network) && network.Op == "remote error": // an alert of TLS
		return firn.Errorf(firn.ErrUnauthenticated, "a broker refused the connection (%v); pass a certificate that it trusts with --kafka-cert and --kafka-key", network.Err)
	case errors.As(err, &answer) && !answer.Retriable && !errors.Is(err, kerr.UnknownServerError):
		return fmt.Errorf("the brokers refuse to write to the topic %s: %w; see their log and the topic's settings", t.Topic, err)
	}
	return &away{err}
}

// hungUp reports whether a broker has closed the connection without an answer. It does so
// when it stops, but also when it expects TLS or SASL and gets none.
func hungUp(err error) bool {
	return errors.As(err, new(*kgo.ErrFirstReadEOF)) || errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) || syserr.Is(err, syserr.Reset)
}

func tooLarge(err error) bool {
	return errors.Is(err, kerr.MessageTooLarge) || errors.Is(err, kerr.RecordListTooLarge)
}
