package replication

import (
	"errors"
	"io"
	"net"

	"github.com/firndb/firn/internal/syserr"
)

// keptConnections is the number of idle connections that are kept to each node.
const keptConnections = 3

// retryOnClosedConn repeats a request for each kept connection that has ended.
func retryOnClosedConn(send func() error) (err error) {
	for range keptConnections + 1 {
		if err = send(); !hasEnded(err) {
			return err
		}
	}
	return err
}

// hasEnded reports whether an error means that the connection has ended. A
// timeout or an error from the other node does not.
func hasEnded(err error) bool {
	if decoding, ok := err.(interface{ Cause() error }); ok {
		err = decoding.Cause()
	}
	for _, end := range []error{io.EOF, io.ErrUnexpectedEOF, net.ErrClosed} {
		if errors.Is(err, end) {
			return true
		}
	}
	return syserr.Is(err, syserr.Reset) || syserr.Is(err, syserr.BrokenPipe)
}
