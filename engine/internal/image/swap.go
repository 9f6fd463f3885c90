package image

import (
	"encoding/binary"
	"errors"
	"io"
	"os"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/diskfs"
)

// The files of an engine's directory.
const (
	DataDir  = "data" // Pebble's directory
	LockFile = "LOCK" // locked while the store is open
)

// An image replaces a store's data in these steps. Each step is durable before
// the next begins:
//
//  1. incoming/ is written, verified and synced
//  2. IMAGE, the marker, is written beside it and renamed in place
//  3. at Open: data/ is removed, incoming/ renamed to data/
//  4. the marker is removed
//
// Without the marker, incoming/ is ignored and removed. With the marker and
// incoming/, step 3 is done, or repeated. With the marker alone, step 3 was
// already done.
const (
	incomingDir = "incoming"
	markerFile  = "IMAGE"
	markerDraft = markerFile + diskfs.DraftSuffix
)

// Waiting returns the info of the image that the next Open of the
// directory will put in place. ok is false if there is none.
func Waiting(fs vfs.FS, engineDir string) (info Info, ok bool, err error) {
	f, err := fs.Open(fs.PathJoin(engineDir, markerFile))
	if errors.Is(err, os.ErrNotExist) {
		return info, false, nil
	}
	if err != nil {
		return info, false, err
	}
	defer f.Close()
	marker, err := io.ReadAll(io.LimitReader(f, 2*imageInfoMax))
	if err != nil {
		return info, false, err
	}
	head := len(imageMagic) + 1
	if len(marker) < head+1+8 || string(marker[:head]) != imageMagic+string(rune(imageVersion)) {
		return info, false, firn.Errorf(firn.ErrDamaged, "the marker %s in %s is corrupt; remove it and %s, and send the full copy again", markerFile, engineDir, incomingDir)
	}
	n, width := binary.Uvarint(marker[head:])
	body := marker[min(len(marker), head+max(width, 0)):]
	if width <= 0 || len(body) < 8 || n != uint64(len(body)-8) {
		return info, false, firn.Errorf(firn.ErrDamaged, "the marker %s in %s is truncated; remove it and %s, and send the full copy again", markerFile, engineDir, incomingDir)
	}
	info, err = parseInfo(marker[:head+width], body[:n], binary.BigEndian.Uint64(body[n:]))
	return info, err == nil, err
}

// Incoming reports whether an image is being received, or waits to be put in
// place.
func Incoming(fs vfs.FS, engineDir string) (bool, error) {
	_, err := fs.Stat(fs.PathJoin(engineDir, incomingDir))
	if errors.Is(err, os.ErrNotExist) {
		return false, nil
	}
	return err == nil, err
}

// ReadableDir returns the directory from which a read-only engine must read the
// store. That is the usual one, or that of a waiting image, which only an
// engine that may write can put in place.
func ReadableDir(fs vfs.FS, dir string) (string, error) {
	data, incoming := fs.PathJoin(dir, DataDir), fs.PathJoin(dir, incomingDir)
	info, waiting, err := Waiting(fs, dir)
	if err != nil || !waiting {
		return data, err
	}
	_, err = fs.Stat(incoming)
	if errors.Is(err, os.ErrNotExist) {
		return data, nil
	}
	if err == nil {
		err = checkInfo(fs, incoming, &info)
	}
	return incoming, err
}

// Drop removes an image that was received but is not in place yet. It
// removes the marker first, because the other files are ignored without it.
func Drop(fs vfs.FS, engineDir string) error {
	for _, name := range []string{markerFile, markerDraft} {
		if err := fs.Remove(fs.PathJoin(engineDir, name)); err != nil && !errors.Is(err, os.ErrNotExist) {
			return err
		}
	}
	if err := diskfs.SyncDir(fs, engineDir); errors.Is(err, os.ErrNotExist) {
		return nil // there is no store here yet
	} else if err != nil {
		return err
	}
	return fs.RemoveAll(fs.PathJoin(engineDir, incomingDir))
}

// Swap puts a waiting image in place. The store must be closed, and the
// directory locked.
func Swap(fs vfs.FS, dir string) error {
	info, waiting, err := Waiting(fs, dir)
	if err != nil {
		return err
	}
	if !waiting {
		return fs.RemoveAll(fs.PathJoin(dir, incomingDir))
	}
	incoming, data := fs.PathJoin(dir, incomingDir), fs.PathJoin(dir, DataDir)
	if _, err := fs.Stat(incoming); err == nil {
		if err := checkInfo(fs, incoming, &info); err != nil {
			return err // the existing store stays
		}
		if err := fs.RemoveAll(data); err != nil {
			return err
		}
		if err := fs.Rename(incoming, data); err != nil {
			return err
		}
	} else if !errors.Is(err, os.ErrNotExist) {
		return err
	}
	if err := diskfs.SyncDir(fs, dir); err != nil {
		return err
	}
	if err := fs.Remove(fs.PathJoin(dir, markerFile)); err != nil {
		return err
	}
	return diskfs.SyncDir(fs, dir)
}
