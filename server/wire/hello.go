package wire

import (
	"fmt"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
)

// Hello is the first frame of a connection, directly after Magic. It has call
// 0.
//
//	[lowest version uint, highest version uint, token str, limits, client str, cluster id]
type Hello struct {
	VersionMin, VersionMax uint64
	Token                  string // "": none
	Limits                 Limits
	Client                 string // the program's name, for the node's log

	// Cluster is the cluster that the client expects; zero: any. A node of another cluster that
	// refuses the caller says ErrOtherHistory, so that the client tries its other addresses.
	Cluster firn.ID
}

// StatusClient is the name of a client that asks for the status or transfers leadership. A
// node that refuses further connections still admits it, for some seconds.
const StatusClient = "firn status"

// HelloBytesMax is the longest frame that a node accepts before the end of the
// handshake.
const HelloBytesMax = 16 << 10

func (*Hello) Kind() Kind { return KindHello }

func (m *Hello) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *Hello) fields(c *codec) {
	later := c.beginWith(5, oneIf(!m.Cluster.IsZero()))
	c.uint(&m.VersionMin)
	c.uint(&m.VersionMax)
	c.string(&m.Token)
	c.limits(&m.Limits)
	c.string(&m.Client)
	if later > 0 {
		c.id(&m.Cluster)
		later--
	}
	c.end(later)
}

// FeatureTags says that a node knows tags, matches, the mark of a read, and conditions.
const FeatureTags = "tags"

// FeatureVersionMin, followed by a number, says that a node serves no data while the cluster version
// is below that number.
const FeatureVersionMin = "version-min-"

// Features returns the features of this release, for Welcome. A node skips the fields of a
// feature that it lacks, so a client must not send them to it.
func Features() []string {
	return []string{FeatureTags, FeatureSchedules, FeatureNarrowed, FeatureViews, FeatureDropBackups, FeatureErasure, FeatureGroupErasures, FeatureViewFeed, FeatureArchive, FeatureBucketDecisions, FeatureErasurePrefix, FeaturePauseGroup, FeatureNumbers, FeatureSQLWarnings, FeatureDeploy, FeatureSlowQueries, FeatureUnsettled, FeatureDismiss, FeatureQuorumCheck, FeatureCommands, FeatureExtend, FeatureOccurred, FeatureEraseStreams, FeatureOutstanding, FeatureRedelivery, FeatureClock, FeatureIdle, FeatureRecurrence, FeaturePrefetch, FeatureNotNow, FeatureCheckTypes, fmt.Sprint(FeatureVersionMin, command.VersionMin)}
}

// Welcome answers Hello.
//
//	[version uint, limits, node str, cluster id, history id, leader str, features array of str, release str,
//	 keepalive duration]
type Welcome struct {
	Version   uint64 // of the protocol, within the range in Hello
	Limits    Limits
	Node      string // the node's id
	Cluster   [16]byte
	History   [16]byte
	Leader    string // client address of the leader; "": unknown
	Features  []string
	Release   string        // version of the node's software, for logs
	KeepAlive time.Duration // µs on the wire; a side that receives nothing for this long sends Ping
}

func (*Welcome) Kind() Kind { return KindWelcome }

func (m *Welcome) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *Welcome) fields(c *codec) {
	later := c.begin(9)
	c.uint(&m.Version)
	c.limits(&m.Limits)
	c.string(&m.Node)
	c.id((*firn.ID)(&m.Cluster))
	c.id((*firn.ID)(&m.History))
	c.string(&m.Leader)
	c.strings(&m.Features, 256)
	c.string(&m.Release)
	c.duration(&m.KeepAlive)
	c.end(later)
}

// ClusterCheck, as the name of a client, only asks whether the node belongs to the cluster that the
// [Hello] expects. The node refuses it as it refuses a wrong token.
const ClusterCheck = "firn cluster check"
