package backup

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
)

// ArchivedList is the file that a node adds to the image for a backup if its store has archived
// layers: a JSON array of [Object]. It is no part of the store.
const ArchivedList = "ARCHIVED"

const copyPrefix = "archived-"

// Object is the object of an archived layer.
type Object struct {
	Name  string `json:"object"` // in the cluster's bucket
	Bytes int64  `json:"bytes"`
	File  string `json:"file"` // the name of its copy among a backup's files, which only its content decides
}

// NewObject describes an object. Its id identifies its content.
func NewObject(name string, id uint64, bytes int64) Object {
	return Object{name, bytes, fmt.Sprintf("%s%016x-%d", copyPrefix, id, bytes)}
}

// Check reads all of the object from r. The error is an ErrDamaged if a checksum does not match.
func (o Object) Check(r io.Reader) error {
	var id uint64
	if _, err := fmt.Sscanf(o.File, copyPrefix+"%x-", &id); err != nil {
		return firn.Errorf(firn.ErrDamaged, "the archived object %s has no id in %q", o.Name, o.File)
	}
	return engine.CheckObjectPages(&command.Object{Name: o.Name, ID: id, Bytes: o.Bytes}, r)
}

// ArchivedListText returns the content of the file [ArchivedList].
func ArchivedListText(list []Object) []byte { return appendLine(nil, list) }

// ReadArchivedList reads the file [ArchivedList] of an image.
func ReadArchivedList(f *engine.ImageFile) (list []Object, _ error) {
	errList := firn.Errorf(firn.ErrDamaged, "the full copy's list of archived layers cannot be read; take the backup again")
	if f.Held || f.Bytes > manifestBytesMax {
		return nil, errList
	}
	text, err := io.ReadAll(f.Body)
	if err != nil {
		return nil, err
	}
	if json.Unmarshal(text, &list) != nil || slices.ContainsFunc(list, Object.isInvalid) {
		return nil, errList
	}
	return list, nil
}

func (o Object) isInvalid() bool {
	return o.Name == "" || o.Bytes < 0 || !isFile(o.File) || !strings.HasPrefix(o.File, copyPrefix)
}

// IsCopy reports whether a file is the copy of an archived object, and so no file of the store.
func (f *File) IsCopy() bool { return strings.HasPrefix(f.Name, copyPrefix) }

// StoreFiles returns the files that make the store's directory.
func (m *Manifest) StoreFiles() []File {
	return slices.DeleteFunc(slices.Clone(m.Files), func(f File) bool { return f.IsCopy() })
}

// StoreBytes returns the size of [Manifest.StoreFiles].
func (m *Manifest) StoreBytes() int64 { return (&Manifest{Files: m.StoreFiles()}).Bytes() }

func (m *Manifest) find(name string) (int, bool) {
	return slices.BinarySearchFunc(m.Files, name, func(f File, name string) int { return strings.Compare(f.Name, name) })
}

// Copies returns the files that are copies of archived objects, by the names of the objects.
func (m *Manifest) Copies() map[string]File {
	copies := map[string]File{}
	for _, o := range m.Archived {
		if i, found := m.find(o.File); found {
			copies[o.Name] = m.Files[i]
		}
	}
	return copies
}

// NotCopied returns the archived objects of which the backup has no copy.
func (m *Manifest) NotCopied() []Object {
	return slices.DeleteFunc(slices.Clone(m.Archived), func(o Object) bool {
		_, isCopied := m.find(o.File)
		return isCopied
	})
}

// ObjectsInBucket returns the names of [Manifest.NotCopied].
func (m *Manifest) ObjectsInBucket() (names []string) {
	for _, o := range m.NotCopied() {
		names = append(names, o.Name)
	}
	return names
}

// AddCopy adds the copy of an archived object to the files.
func (m *Manifest) AddCopy(f File) {
	if i, found := m.find(f.Name); !found {
		m.Files = slices.Insert(m.Files, i, f)
	}
}

// Fetcher gets the archived objects of a node.
type Fetcher interface {
	// FetchObject passes an object to take, as client.Client.BackupObject does.
	FetchObject(ctx context.Context, name string, take func(io.Reader) error) error
}

// FetcherFunc is a function that is a [Fetcher].
type FetcherFunc func(ctx context.Context, name string, take func(io.Reader) error) error

// FetchObject calls f.
func (f FetcherFunc) FetchObject(ctx context.Context, name string, take func(io.Reader) error) error {
	return f(ctx, name, take)
}

// Fetch gets an archived object from the node, and writes it to w.
func (s *Source) Fetch(ctx context.Context, o Object, w io.Writer) (File, error) {
	if s.Objects == nil {
		return File{}, firn.Errorf(firn.ErrInvalid, "the store has archived layers, and the backup has no way to fetch them; set Source.Objects")
	}
	hash, bytes := sha256.New(), int64(0)
	err := s.Objects.FetchObject(ctx, o.Name, func(r io.Reader) (err error) {
		bytes, err = io.Copy(io.MultiWriter(hash, w), r) // in this order, because a vfs.File may change the bytes
		return err
	})
	if err == nil && bytes != o.Bytes {
		err = firn.Errorf(firn.ErrDamaged, "the archived object %s has %d bytes instead of %d; see firn verify --archive", o.Name, bytes, o.Bytes)
	}
	return File{o.File, o.Bytes, Sum(hash.Sum(nil))}, err
}
