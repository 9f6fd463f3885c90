package wire

// Backup asks a node for an image of its store. The node answers with
// BackupBegins, then BackupPart and Progress frames as far as the credit
// allows, then End. The image names the files that the client holds, but leaves
// out their content.
//
//	[held array of held, rate uint, local bool, credit uint, object str]
//	held = [bytes uint, SHA-256 bin of 32 bytes]
type Backup struct {
	Held   []HeldFile
	Rate   uint64 // most bytes per second that the node reads; 0: no limit
	Local  bool   // back up what the node has applied, without asking the leader
	Credit uint64 // bytes; see Credit

	// KnowsArchive says that the client fetches the archived objects that an image lists. It asks for
	// each with Object, and gets its bytes instead of an image.
	KnowsArchive bool
	Object       string
}

// HeldFile is a file that the client has from an earlier backup.
type HeldFile struct {
	Bytes uint64
	Sum   [32]byte // SHA-256
}

func (*Backup) Kind() Kind { return KindBackup }

func (m *Backup) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *Backup) fields(c *codec) {
	later := c.beginWith(4, oneIf(m.KnowsArchive))
	list(c, &m.Held, anyNumber, func(h *HeldFile) {
		later := c.begin(2)
		c.uint(&h.Bytes)
		c.fixed(h.Sum[:], "held files: a SHA-256 is not 32 bytes")
		c.end(later)
	})
	c.uint(&m.Rate)
	c.bool(&m.Local)
	c.uint(&m.Credit)
	if later > 0 {
		m.KnowsArchive = true
		c.string(&m.Object)
		later--
	}
	c.end(later)
}

// BackupBegins is the first frame of the answer to Backup. It uses credit.
//
//	[bytes uint]
type BackupBegins struct {
	Bytes uint64 // of the whole image, including omitted files
}

func (*BackupBegins) Kind() Kind { return KindBackupBegins }

func (m *BackupBegins) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *BackupBegins) fields(c *codec) {
	later := c.begin(1)
	c.uint(&m.Bytes)
	c.end(later)
}

// BackupPart has the next bytes of the image; see docs/internals/formats/image.md.
//
//	[part bin]
type BackupPart struct{ Part []byte }

func (*BackupPart) Kind() Kind { return KindBackupPart }

func (m *BackupPart) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *BackupPart) fields(c *codec) {
	later := c.begin(1)
	c.bin(&m.Part)
	c.end(later)
}
