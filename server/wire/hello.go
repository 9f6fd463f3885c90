package wire

import (
	"time"

	"github.com/firndb/firn"
)

// Hello is the first frame of a connection, directly after Magic. It has call
// 0.
type Hello struct {
	VersionMin, VersionMax Version
	Token                  string // "": none
	Limits                 Limits
	Client                 string // the program's name, for the node's log

	// Cluster is the cluster that the client expects; zero: any. A node of another cluster that
	// refuses the caller says ErrOtherHistory, so that the client tries its other addresses.
	Cluster firn.ID `wire:"optional"`
}

// StatusClient is the name of a client that asks for the status or transfers leadership. A
// node that refuses further connections still admits it, for some seconds.
const StatusClient = "firn status"

// HelloBytesMax is the longest frame that a node accepts before the end of the
// handshake.
const HelloBytesMax = 16 << 10

func (*Hello) Kind() Kind { return KindHello }

// Welcome answers Hello.
type Welcome struct {
	Version   Version // the highest that the node and the range in Hello have in common
	Limits    Limits
	Node      string // the node's id
	Cluster   [16]byte
	History   [16]byte
	Leader    string        // client address of the leader; "": unknown
	Features  []string      `wire:"max=256"`
	Release   string        // version of the node's software, for logs
	KeepAlive time.Duration // µs on the wire; a side that receives nothing for this long sends Ping
}

func (*Welcome) Kind() Kind { return KindWelcome }

// ClusterCheck, as the name of a client, only asks whether the node belongs to the cluster that the
// [Hello] expects. The node refuses it as it refuses a wrong token.
const ClusterCheck = "firn cluster check"
