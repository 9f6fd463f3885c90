package backup

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"regexp"
	"strconv"
	"time"

	"github.com/firndb/firn"
)

// Manifest describes a backup. Its file has one JSON object in each line:
//
//	{"format":1,"name":…,"taken":…,"node":…,"release":…,"local":…,"cluster":…,"history":…,
//	 "index":…,"term":…,"position":…,"time":…,"chain":…,"files":…,"bytes":…,"archived":…,"copied_at":…}
//	{"file":…,"bytes":…,"sha256":…}      for each file, sorted by name
//	{"sha256":…}                         of all bytes before this line
//
// docs/internals/formats/backup.md describes each field.
type Manifest struct {
	Name             string    // of the backup, unique in its place; names sort by time
	Taken            time.Time // just before the node was asked, by the clock of the machine that took the backup
	Node, Release    string    // the node that it came from, and its software version
	Local            bool      // the node did not ask the leader, so other nodes may have had more
	Cluster, History firn.ID
	Index, Term      uint64        // of the last entry of the Raft log that it includes
	Position         firn.Position // of the last event; 0: there is none
	Time             time.Time     // of the last event; zero: there is none
	Chain            uint64        // the hash chain after that entry
	Files            []File        // sorted by name

	// Archived are the objects of the store's archived layers. Those without a copy among the files
	// are in the same bucket as the backup.
	Archived []Object

	// CopiedAt is when the node first started on a copy of a data directory; zero: it knows of no copying.
	CopiedAt time.Time
}

// File is one file of a backup.
type File struct {
	Name  string // in the store's directory
	Bytes int64
	Sum   Sum
}

// Bytes returns the size of all files, including those that other backups
// share.
func (m *Manifest) Bytes() (total int64) {
	for i := range m.Files {
		total += m.Files[i].Bytes
	}
	return total
}

// Sum is a SHA-256.
type Sum [sha256.Size]byte

func (s Sum) String() string { return hex.EncodeToString(s[:]) }

// MarshalText returns the sum in lower-case hexadecimal.
func (s Sum) MarshalText() ([]byte, error) { return hex.AppendEncode(nil, s[:]), nil }

// UnmarshalText accepts only what MarshalText returns.
func (s *Sum) UnmarshalText(text []byte) (err error) {
	sum, ok := parseSum(string(text))
	if !ok {
		return fmt.Errorf("%.80q is not a SHA-256 in lower-case hexadecimal", text)
	}
	*s = sum
	return nil
}

func parseSum(text string) (sum Sum, ok bool) {
	b, err := hex.DecodeString(text)
	if err != nil || len(b) != len(sum) || hex.EncodeToString(b) != text {
		return sum, false
	}
	return Sum(b), true
}

const (
	manifestFormat   = 1
	manifestBytesMax = 256 << 20
)

type manifestHead struct {
	Format   int        `json:"format"`
	Name     string     `json:"name"`
	Taken    time.Time  `json:"taken"`
	Node     string     `json:"node"`
	Release  string     `json:"release"`
	Local    bool       `json:"local,omitempty"`
	Cluster  firn.ID    `json:"cluster"`
	History  firn.ID    `json:"history"`
	Index    uint64     `json:"index"`
	Term     uint64     `json:"term"`
	Position uint64     `json:"position"`
	Time     *time.Time `json:"time"`
	Chain    string     `json:"chain"`
	Files    int        `json:"files"`
	Bytes    int64      `json:"bytes"`
	Archived []Object   `json:"archived,omitempty"`
	CopiedAt time.Time  `json:"copied_at,omitzero"`
}

type manifestFile struct {
	Name  string `json:"file"`
	Bytes int64  `json:"bytes"`
	Sum   Sum    `json:"sha256"`
}

type manifestEnd struct {
	Sum Sum `json:"sha256"`
}

// Text returns the content of the manifest's file.
func (m *Manifest) Text() []byte { return m.append(nil) }

// append appends the content of the manifest's file to dst.
func (m *Manifest) append(dst []byte) []byte {
	start := len(dst)
	head := manifestHead{
		manifestFormat, m.Name, m.Taken.UTC(), m.Node, m.Release, m.Local, m.Cluster, m.History,
		m.Index, m.Term, uint64(m.Position), nil, fmt.Sprintf("%016x", m.Chain), len(m.Files), m.Bytes(), m.Archived, m.CopiedAt.UTC(),
	}
	if !m.Time.IsZero() {
		at := m.Time.UTC()
		head.Time = &at
	}
	dst = appendLine(dst, &head)
	for i := range m.Files {
		f := &m.Files[i]
		dst = appendLine(dst, &manifestFile{f.Name, f.Bytes, f.Sum})
	}
	return appendLine(dst, &manifestEnd{sha256.Sum256(dst[start:])})
}

func appendLine(dst []byte, v any) []byte {
	line, err := json.Marshal(v)
	if err != nil {
		panic("backup: " + err.Error()) // cannot happen: strings, numbers and times
	}
	return append(append(dst, line...), '\n')
}

// ParseManifest parses a manifest's file. Errors: ErrDamaged, ErrUnsupported.
func ParseManifest(b []byte) (*Manifest, error) {
	bad := func(format string, args ...any) (*Manifest, error) {
		return nil, firn.Errorf(firn.ErrDamaged, "the manifest is corrupt: "+format, args...)
	}
	if len(b) == 0 || b[len(b)-1] != '\n' {
		return bad("it is truncated")
	}
	lines := bytes.Split(b[:len(b)-1], []byte("\n"))
	var head manifestHead
	if err := json.Unmarshal(lines[0], &head); err != nil {
		return bad("its first line: %v", err)
	}
	if head.Format != manifestFormat {
		return nil, firn.Errorf(firn.ErrUnsupported, "the manifest has format %d; this release supports format %d: use a later release", head.Format, manifestFormat)
	}
	last := lines[len(lines)-1]
	var end manifestEnd
	if err := json.Unmarshal(last, &end); err != nil || len(lines) < 2 {
		return bad("it is truncated")
	}
	if sum := Sum(sha256.Sum256(b[:len(b)-1-len(last)])); sum != end.Sum {
		return bad("its SHA-256 is %v, and it says %v", sum, end.Sum)
	}
	chain, err := strconv.ParseUint(head.Chain, 16, 64)
	if err != nil || !isName(head.Name) || head.Files != len(lines)-2 {
		return bad("it lists %d files of %d, chain %q, name %.80q", len(lines)-2, head.Files, head.Chain, head.Name)
	}
	m := &Manifest{
		Name: head.Name, Taken: head.Taken, Node: head.Node, Release: head.Release, Local: head.Local, Cluster: head.Cluster, History: head.History,
		Index: head.Index, Term: head.Term, Position: firn.Position(head.Position), Chain: chain, Archived: head.Archived, CopiedAt: head.CopiedAt,
	}
	if head.Time != nil {
		m.Time = *head.Time
	}
	for i, line := range lines[1 : len(lines)-1] {
		var f manifestFile
		if err := json.Unmarshal(line, &f); err != nil {
			return bad("its line %d: %v", i+2, err)
		}
		if !isFile(f.Name) || f.Bytes < 0 || i > 0 && f.Name <= m.Files[i-1].Name {
			return bad("its line %d names a file %.80q of %d bytes", i+2, f.Name, f.Bytes)
		}
		m.Files = append(m.Files, File(f))
	}
	if m.Bytes() != head.Bytes {
		return bad("its files have %d bytes, and it says %d", m.Bytes(), head.Bytes)
	}
	return m, nil
}

// isName reports whether name is a valid name of a backup. It cannot lead out
// of the directory.
func isName(name string) bool { return len(name) <= 100 && nameForm.MatchString(name) }

// isFile reports whether name is a valid name of a store's file.
func isFile(name string) bool { return len(name) <= 255 && fileForm.MatchString(name) }

// The lengths are checked separately. Every command of firn compiles these
// expressions when it starts, and a repetition count of 255 makes a long
// program.
var (
	nameForm = regexp.MustCompile(`^[0-9A-Za-z][0-9A-Za-z._-]*$`)
	fileForm = regexp.MustCompile(`^[0-9A-Za-z_-][0-9A-Za-z._-]*$`)
)

// nameLayout turns a time into a name.
const nameLayout = "20060102T150405Z"
