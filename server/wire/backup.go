package wire

// Backup asks a node for an image of its store. The node answers with
// BackupBegins, then BackupPart and Progress frames as far as the credit
// allows, then End. The image names the files that the client holds, but leaves
// out their content.
type Backup struct {
	Held   []HeldFile `wire:"max=524288"`
	Rate   uint64     // most bytes per second that the node reads; 0: no limit
	Local  bool       // back up what the node has applied, without asking the leader
	Credit uint64     // bytes; see Credit

	// Object names an archived object that an image lists, to get its bytes instead of an image; "": the
	// image. A client that leaves it nil does not fetch such objects.
	Object *string `wire:"optional"`
}

// HeldFile is a file that the client has from an earlier backup.
type HeldFile struct {
	Bytes uint64
	Sum   [32]byte // SHA-256
}

func (*Backup) Kind() Kind { return KindBackup }

// BackupBegins is the first frame of the answer to Backup. It uses credit.
type BackupBegins struct {
	Bytes uint64 // of the whole image, including omitted files
}

func (*BackupBegins) Kind() Kind { return KindBackupBegins }

// BackupPart has the next bytes of the image; see docs/internals/formats/image.md.
type BackupPart struct{ Part []byte }

func (*BackupPart) Kind() Kind { return KindBackupPart }
