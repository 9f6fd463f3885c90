package service

import (
	"context"
	"slices"
	"sync"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/sleep"
	"github.com/firndb/firn/server/internal/erasure"
	"github.com/firndb/firn/server/wire"
)

// purge has the members clean their files after a scavenge. That includes all finished erasures, whose
// records then say so.
func (s *Service) purge(ctx context.Context, actor string, done wire.Scavenged, dropBackups bool, progress func(done, total uint64)) (wire.Purged, error) {
	purged, node := wire.Purged{Scavenged: done}, s.options.Node
	b, err := s.eraserAt(ctx, firn.Consistency{})
	if err != nil {
		return purged, err
	}
	var traces, erasures firn.Position
	err = reportDuring(ctx, func() { progress(done.Layers, max(done.Layers, 1)) }, func() (err error) {
		if traces, err = b.eraser.EraseScavengedTraces(ctx, actor); err != nil {
			return err
		}
		if err := b.eraser.BeginPurge(ctx); err != nil {
			return err
		}
		erasures, err = b.eraser.LastPurge(ctx)
		return err
	})
	if err != nil {
		return purged, err
	}
	if purged.Members, err = node.Purge(ctx, max(done.Position, traces, erasures), progress); err != nil {
		return purged, err
	}
	alive := func() { progress(uint64(len(purged.Members)), uint64(len(purged.Members))) }
	var url string
	if purged.Bucket, url, err = node.PurgeBucket(ctx, dropBackups, alive); err != nil {
		return purged, err
	}
	err = reportDuring(ctx, alive, func() error { return b.recordPurged(ctx, erasures, url, &purged) })
	if err == nil && len(done.Holds) > 0 {
		err = errStillHeld(done.Holds)
	}
	return purged, err
}

func (b *background) recordPurged(ctx context.Context, purge firn.Position, bucketURL string, answers *wire.Purged) error {
	purged := erasure.Purged{Bucket: bucketURL}
	for _, m := range answers.Members {
		if m.Left == "" {
			purged.Nodes = append(purged.Nodes, m.ID)
		}
	}
	if !slices.Contains(purged.Nodes, b.service.options.Node.Identity().Node) { // it could still send the values to another one
		return nil
	}
	dropped := false
	if bucket := answers.Bucket; bucket != nil {
		purged.BackupsUntil, purged.OtherHistories, dropped = bucket.Until, bucket.Others, bucket.Dropped
	}
	return b.eraser.RecordPurged(ctx, purge, purged, dropped)
}

// reportDuring calls report from time to time while work runs, so that a client keeps waiting.
func reportDuring(ctx context.Context, report func(), work func() error) error {
	var reporting sync.WaitGroup
	defer reporting.Wait()
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	reporting.Go(func() {
		for sleep.For(ctx, erasurePoll) == nil {
			report()
		}
	})
	return work()
}
