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
	State   string
	Layers  uint64        // archived
	Through firn.Position // the last archived one
	Bytes   uint64        // of their objects

	LocalLayers   uint64 // sealed layers whose events are on the disk
	LocalBytes    uint64 // of the store's files
	CachedBytes   uint64
	CacheBytesMax uint64

	Retired uint64 // replaced objects that are not deleted yet
	Trouble string // why layers do not move; "": they do

	Holds   []firn.ID // restored histories for whose sake no object is deleted
	Copying uint64    // layers whose objects are still those of the history before a restore
}
