package raftlog

import (
	"errors"
	"syscall"

	"github.com/firndb/firn/internal/diskfs"
)

// direct writes each frame with one system call that also syncs it, bypassing the page
// cache. Such a write covers whole blocks:
//
//	| end of earlier frames | the frame …        | … zeros |
//	^ block                                      ^ block
//
// So it writes acknowledged bytes again, unchanged, as the kernel does with a
// page after a buffered write. If a power failure tears it, each sector is old or
// new, and both have these bytes.
type direct struct {
	segment *segment          // for which file was opened
	file    diskfs.DirectFile // nil: this segment gets buffered writes
	buffer  []byte            // begins with what the segment has in its last, incomplete block
}

// writeDirect writes and syncs the frame. If direct writes are refused, it returns
// false, and does not try again in this segment.
func (l *Log) writeDirect(p place) (done bool, err error) {
	d := &l.direct
	if d.segment != p.segment {
		if err := l.openDirect(p); err != nil {
			return false, err
		}
	}
	if d.file == nil {
		return false, nil
	}
	l.encoding.Store(true)
	head := int(p.at % blockBytes)
	padded := l.frame.padded(p.at)
	blocks, size := d.buffer, head+len(padded)
	if size > len(blocks) {
		blocks = diskfs.AlignedBuffer(max(size, min(2*size, frameKept)))
		copy(blocks, d.buffer[:head])
		if len(blocks) <= frameKept {
			d.buffer = blocks
		}
	}
	copy(blocks[head:], padded)
	l.encoding.Store(false)
	if _, err := d.file.WriteAt(blocks[:size], p.at-int64(head)); errors.Is(err, syscall.EINVAL) {
		return false, d.close()
	} else if err != nil {
		return false, err
	}
	copy(d.buffer, blocks[size-blockBytes:size])
	return true, nil
}

// openDirect moves on to the segment of a frame.
func (l *Log) openDirect(p place) error {
	d := &l.direct
	if err := d.close(); err != nil {
		return err
	}
	d.segment = p.segment
	file, err := diskfs.OpenDirect(l.fs, l.path(segmentName(p.segment.number)))
	if err != nil {
		return nil // whatever the reason, the file is open for buffered writes
	}
	d.file = file
	if d.buffer == nil {
		d.buffer = diskfs.AlignedBuffer(blockBytes)
	}
	if head := p.at % blockBytes; head > 0 {
		_, err = p.segment.file.ReadAt(d.buffer[:head], p.at-head)
	}
	return err
}

func (d *direct) close() error {
	file := d.file
	if d.file = nil; file == nil {
		return nil
	}
	return file.Close()
}
