package wire

import "github.com/firndb/firn"

// The states of an archive, by the settings of the node that answers.
const (
	ArchiveOn   = "on"   // old layers move to the bucket
	ArchiveKept = "kept" // those that are there stay, and no others move
	ArchiveOff  = "off"  // all return to the disks
)

// ArchiveStatus says which layers are in the bucket, and what the answering node has on its disk.
type ArchiveStatus struct {
	State         string        `json:"state"`        // `on`, `off`, or `kept` if no further layers are being archived
	Layers        uint64        `json:"layers"`       // The number of archived layers
	Through       firn.Position `json:"through"`      // The last archived position
	Bytes         uint64        `json:"bytes"`        // The size of the archived layers
	LocalLayers   uint64        `json:"local_layers"` // Sealed layers whose events are on the disk
	LocalBytes    uint64        `json:"local_bytes"`  // The size of the store's files
	CachedBytes   uint64        `json:"cached_bytes"`
	CacheBytesMax uint64        `json:"cache_bytes_max"`
	Retired       uint64        `json:"retired"`                                                      // Replaced objects that are not deleted yet
	Trouble       string        `json:"trouble,omitzero"`                                             // Why layers are not being archived
	Holds         []firn.ID     `json:"holds,omitempty" openapi:"type: array, items: {type: string}"` // Restored histories that prevent objects from being deleted
	Copying       uint64        `json:"copying"`                                                      // Layers whose objects still belong to the history before a restore
}
