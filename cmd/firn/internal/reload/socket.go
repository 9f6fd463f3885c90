package reload

import (
	"context"
	"encoding/json"
	"errors"
	"io/fs"
	"net"
	"os"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/sleep"
	"github.com/firndb/firn/internal/syserr"
)

// Variable names the socket. It is not a FIRN_SERVE_ setting, because firn reload reads it too.
const Variable = "FIRN_RELOAD_SOCKET"

const retryPause = 50 * time.Millisecond

// Outcome is a node's answer. Its fields are only added to, because the command may be newer than the node.
type Outcome struct {
	TLS     string `json:"tls"`     // the directory that was read; "": none
	Issuers string `json:"issuers"` // the file that was read; "": none
	Error   string `json:"error"`   // "": success

	Warnings []string `json:"warnings,omitempty"` // about the issuers, if they were loaded
}

// Listen creates the socket, for its owner only. It replaces one that a killed node has left.
func Listen(path string) (net.Listener, error) {
	if isAbandoned(path) {
		if err := os.Remove(path); err != nil {
			return nil, err
		}
	}
	l, err := net.Listen("unix", path)
	if err != nil {
		return nil, err
	}
	if err := os.Chmod(path, 0o600); err != nil {
		return nil, errors.Join(err, l.Close())
	}
	return l, nil
}

func isAbandoned(path string) bool {
	if info, err := os.Lstat(path); err != nil || info.Mode().Type() != fs.ModeSocket {
		return false
	}
	conn, err := net.Dial("unix", path)
	if err == nil {
		_ = conn.Close()
	}
	return syserr.Is(err, syserr.Refused)
}

// Serve answers requests until l is closed.
func Serve(l net.Listener, reload func() Outcome) {
	for {
		conn, err := l.Accept()
		if errors.Is(err, net.ErrClosed) {
			return
		}
		if err != nil { // such as too many open files
			time.Sleep(retryPause)
			continue
		}
		go func() {
			defer conn.Close()
			if _, err := conn.Read(make([]byte, 1)); err == nil {
				_ = json.NewEncoder(conn).Encode(reload()) // the caller reports a missing answer
			}
		}()
	}
}

// Ask makes a node reload. Until ctx ends, it waits for a node that is starting.
func Ask(ctx context.Context, path string) (o Outcome, _ error) {
	conn, err := net.Dial("unix", path)
	for isAbsent(err) && sleep.For(ctx, retryPause) == nil {
		conn, err = net.Dial("unix", path)
	}
	if isAbsent(err) {
		return o, firn.Errorf(firn.ErrUnavailable, "nothing was reloaded, because no node listens at %s. If the node was started without %s, restart it; one with --tls or --issuers also reloads on SIGHUP", path, Variable)
	}
	if err != nil {
		return o, firn.Errorf(firn.ErrUnavailable, "nothing was reloaded: %v; check the path, and run this command as the node's user", err)
	}
	defer conn.Close()
	if _, err := conn.Write([]byte{'\n'}); err != nil {
		return o, firn.Errorf(firn.ErrUnavailable, "nothing was reloaded: %v; check that the node is running", err)
	}
	defer context.AfterFunc(ctx, func() { _ = conn.SetDeadline(time.Now()) })()
	if err := json.NewDecoder(conn).Decode(&o); err != nil {
		return o, firn.Errorf(firn.ErrUnknown, "the node did not report whether it has reloaded (%v); see its log, or try again", err)
	}
	return o, nil
}

func isAbsent(err error) bool {
	return errors.Is(err, fs.ErrNotExist) || syserr.Is(err, syserr.Refused)
}
