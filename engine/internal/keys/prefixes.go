package keys

// Prefix describes the keys that begin with one byte.
type Prefix struct {
	Byte byte
	Name string // the kind of its lines in a dump

	// Local keys are written by each node in the background, so replicas differ in them. All
	// others follow from the log, except for what a node removes after a scavenge.
	Local bool

	Content Content
	Layer   LayerRole

	NameAt    uint8 // where the name of a stream, group or definition begins in the key; 0: it has none
	SplitFrom uint8 // [Split] cuts after the first 0x00 from this offset on; 0: it does not cut
}

// Content says whether keys or values hold users' content, or hashes of it, that a purge
// must take off the disk, and how they lose it. It has no default: every row must choose.
type Content uint8

const (
	NoContent          Content = iota + 1 // only what a purge leaves: names, numbers and definitions
	ContentDeleted                        // the key is deleted, so a purge rewrites the tables that have deletions
	ContentOverwritten                    // the value may be replaced, which leaves no mark, so a purge rewrites all tables
)

// LayerRole says whether a layer's number follows the prefix, and when a layer gets such keys.
type LayerRole uint8

const (
	NotByLayer    LayerRole = iota
	LayerFilling            // from its first event on
	LayerSealing            // when it is sealed
	LayerSweeping           // when events are removed from it or it is dropped, which is after it was sealed
)

// Prefixes has one row for each prefix. Purge, restore, verify and dump read it, and
// tests compare it with them and with docs/internals/formats/keys.md. A row's SplitFrom never
// changes, because the bloom filters on disk were built with it.
var Prefixes = []Prefix{
	{Byte: PrefixEvent, Name: "event", Content: ContentDeleted, Layer: LayerFilling, NameAt: 1 + 4, SplitFrom: 1 + 4}, // layers of erased events are compacted at once
	{Byte: PrefixIndex, Name: "index", Content: NoContent, NameAt: 1, SplitFrom: 1},
	{Byte: PrefixLayer, Name: "layer", Content: ContentOverwritten, Layer: LayerSealing}, // the digest
	{Byte: PrefixLife, Name: "life", Content: NoContent, NameAt: 1, SplitFrom: 1},
	{Byte: PrefixChunk, Name: "order", Content: NoContent, Layer: LayerFilling},
	{Byte: PrefixIDs, Name: "ids", Content: ContentOverwritten, Layer: LayerSealing},                         // hashes of ids
	{Byte: PrefixRemoved, Name: "removed", Content: ContentOverwritten, Layer: LayerSweeping, NameAt: 1 + 4}, // digests, hashes of ids
	{Byte: PrefixDefined, Name: "definition", Content: NoContent, NameAt: 1 + 1},
	{Byte: PrefixGroup, Name: "group", Content: ContentOverwritten, NameAt: 1}, // the reasons of failures
	{Byte: PrefixSnapshots, Name: "snapshots", Content: NoContent, NameAt: 1},
	{Byte: PrefixSnapshot, Name: "snapshot", Content: ContentDeleted, NameAt: 1, SplitFrom: 1},
	{Byte: PrefixMeta, Name: "meta", Content: ContentOverwritten},                                                  // the hash chain
	{Byte: PrefixTerm, Name: "postings", Local: true, Content: ContentOverwritten, SplitFrom: termPrefixBytes - 1}, // hashes of tags
	{Byte: PrefixIndexed, Name: "indexed", Local: true, Content: NoContent},
	{Byte: PrefixSchedule, Name: "schedule", Content: ContentOverwritten},
	{Byte: PrefixErased, Name: "erased", Content: ContentDeleted},
	{Byte: PrefixOutline, Name: "outline", Local: true, Content: NoContent, Layer: LayerSweeping},
	{Byte: PrefixObject, Name: "object", Content: NoContent},
}

// byByte has the rows by their byte, so that Split needs one load.
var byByte = func() (rows [256]Prefix) {
	for _, p := range Prefixes {
		rows[p.Byte] = p
	}
	return rows
}()

// FindPrefix returns the row for the first byte of a key.
func FindPrefix(first byte) (p Prefix, ok bool) {
	return byByte[first], byByte[first].Name != ""
}
