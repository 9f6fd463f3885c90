package tcp

import (
	"errors"
	"io"
	"time"

	"github.com/firndb/firn/server/wire"
)

// backup answers Backup: with BackupBegins, then BackupPart frames and from
// time to time Progress, as far as the credit allows, then End.
func (j job) backup(m *wire.Backup) (wire.Message, error) {
	j.call.grant(m.Credit)
	bytes, image, err := j.conn.server.backend.Backup(j.call.ctx, m, j.reading())
	if err != nil {
		return nil, err
	}
	defer image.Close()
	if err := j.beginBatch(); err != nil {
		return nil, err
	}
	if err := j.endBatch(j.frame(&wire.BackupBegins{Bytes: bytes})); err != nil {
		return nil, err
	}
	part := make([]byte, min(batchBytes, int(j.conn.limits.FrameBytes)-itemAround))
	for {
		n, err := io.ReadFull(image, part)
		if err != nil && !errors.Is(err, io.EOF) && !errors.Is(err, io.ErrUnexpectedEOF) {
			return nil, err
		}
		if n > 0 {
			if err := j.beginBatch(); err != nil {
				return nil, err
			}
			frame := wire.NewBuffer(n + itemAround)
			frame.B = j.conn.version.AppendFrame(frame.B, j.header.Call, &wire.BackupPart{Part: part[:n]})
			if err := j.endBatch(frame); err != nil {
				return nil, err
			}
		}
		if err != nil {
			return &wire.Plain{Is: wire.KindEnd}, nil
		}
	}
}

// reading returns a function that reports progress while files are read but not
// sent, because the client has them.
func (j job) reading() func(bytes uint64) {
	reported := time.Now()
	return func(bytes uint64) {
		if now := time.Now(); now.Sub(reported) >= progressEvery && j.call.credit.Load() > 0 {
			reported = now
			_ = j.spend(j.frame(&wire.Progress{Done: bytes})) // the next part meets the error too
		}
	}
}
