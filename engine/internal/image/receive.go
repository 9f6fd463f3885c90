package image

import (
	"errors"
	"io"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/pebbledb"
	"github.com/firndb/firn/internal/diskfs"
)

// Receive reads an image into a directory next to the store's data,
// verifies every checksum and makes the files durable. Then it writes a marker,
// and the next Open replaces the store with the image. Until the marker is
// durable, the store is unchanged. An earlier image that was waiting is dropped
// first. The engine may be open during the call. Receive may read more
// from r than the image. ErrDamaged: the bytes are not those that were sent.
// If an [Answer] came before, an error leaves the complete tables for the next image.
func Receive(fs vfs.FS, engineDir string, r io.Reader) (Info, error) {
	if err := diskfs.MakeDir(fs, engineDir); err != nil {
		return Info{}, err
	}
	if err := Drop(fs, engineDir); err != nil {
		return Info{}, err
	}
	dir := fs.PathJoin(engineDir, incomingDir)
	info, err := receive(fs, engineDir, r)
	if err == nil {
		err = checkInfo(fs, dir, &info)
	}
	if err == nil {
		err = DropKept(fs, engineDir)
	}
	if err == nil {
		err = errors.Join(diskfs.SyncDir(fs, dir), diskfs.SyncDir(fs, engineDir))
	}
	if err == nil {
		err = diskfs.Replace(fs, engineDir, markerFile, info.append(nil))
	}
	if err != nil {
		return Info{}, errors.Join(err, Drop(fs, engineDir))
	}
	return info, nil
}

// receive reads an image's files into the incoming directory and syncs each.
func receive(fs vfs.FS, engineDir string, r io.Reader) (Info, error) {
	dir := fs.PathJoin(engineDir, incomingDir)
	if err := fs.MkdirAll(dir, 0o755); err != nil {
		return Info{}, err
	}
	var sums TableSums
	info, err := Read(r, func(f *File) error {
		err := receiveFile(fs, engineDir, f)
		sums.put(fileInfo{f.Name, f.Bytes}, f.Sum)
		return err
	})
	if err != nil {
		return Info{}, err
	}
	return info, sums.Save(fs, dir)
}

func receiveFile(fs vfs.FS, engineDir string, f *File) error {
	dir := fs.PathJoin(engineDir, incomingDir)
	path := fs.PathJoin(dir, f.Name)
	if f.Held {
		kept := keptPath(fs, engineDir, f.Sum)
		if stat, err := fs.Stat(kept); err != nil || stat.Size() != f.Bytes {
			return firn.Errorf(firn.ErrDamaged, "a full copy omits its file %s, which this node does not have; send all files", f.Name)
		}
		return fs.Link(kept, path)
	}
	if err := f.Save(fs, path); err != nil || !pebbledb.IsTable(f.Name) {
		return err
	}
	// The sum only proves that the file arrived as it was sent, not that it was
	// undamaged at the sender.
	if err := pebbledb.CheckTable(fs, dir, f.Name, nil); err != nil {
		return firn.Errorf(firn.ErrDamaged, "the file %s of a full copy was already corrupt when it was sent: %v; run firn verify on the sending node", f.Name, err)
	}
	_ = fs.Link(path, keptPath(fs, engineDir, f.Sum)) // fails if there was no offer
	return nil
}
