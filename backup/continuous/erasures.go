package continuous

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup"
	"github.com/firndb/firn/backup/bucket"
	"github.com/firndb/firn/engine/record"
)

const (
	erasureBytesMax = 64 << 20
	erasuresAtOnce  = 32
)

func erasureName(history, id firn.ID) string { return history.String() + erasuresDir + id.String() }

// erasureIDs lists the erasures of a history.
func (s *Store) erasureIDs(ctx context.Context, history firn.ID) (ids []firn.ID, _ error) {
	prefix := history.String() + erasuresDir
	for o, err := range s.bucket.List(ctx, prefix, "") {
		if err != nil {
			return nil, err
		}
		var id firn.ID
		if id.UnmarshalText([]byte(strings.TrimPrefix(o.Name, prefix))) == nil {
			ids = append(ids, id)
		}
	}
	return ids, nil
}

func setOf[T comparable](list []T) map[T]bool {
	set := make(map[T]bool, len(list))
	for _, v := range list {
		set[v] = true
	}
	return set
}

// AddErasures uploads those of some erasures that the history does not have.
func (s *Store) AddErasures(ctx context.Context, erasures []firn.Erasure) error {
	if len(erasures) == 0 {
		return nil
	}
	ids, err := s.erasureIDs(ctx, s.ID)
	if err != nil {
		return err
	}
	there := setOf(ids)
	missing := slices.DeleteFunc(slices.Clone(erasures), func(e firn.Erasure) bool { return there[e.ID] })
	if err := s.putErasures(ctx, s.ID, missing); err != nil {
		return err
	}
	return s.addReceipts(ctx, erasures)
}

// putErasures uploads erasures that a history has made.
func (s *Store) putErasures(ctx context.Context, history firn.ID, erasures []firn.Erasure) error {
	kept := make([]backup.KeptErasure, len(erasures))
	for i, e := range erasures {
		kept[i] = backup.KeptErasure{Erasure: e, Origin: history}
	}
	return s.putKept(ctx, history, kept)
}

// putKept leaves out what changes during an erasure, so that every writer makes the same object.
func (s *Store) putKept(ctx context.Context, history firn.ID, kept []backup.KeptErasure) error {
	g, ctx := errgroup.WithContext(ctx)
	g.SetLimit(erasuresAtOnce)
	for _, k := range kept {
		g.Go(func() error {
			e := &k.Erasure
			text, err := json.Marshal(firn.Erasure{ID: e.ID, Stream: e.Stream, Subject: e.Subject, Prefix: e.Prefix, Rules: e.Rules, Actor: e.Actor, Requested: e.Requested})
			if err != nil {
				return err
			}
			if k.Origin != history {
				text = fmt.Appendf(text[:len(text)-1], `,"origin":"%v"}`, k.Origin)
			}
			if k.Unchecked { // a checksum would vouch for what may be corrupt
				text = append(text, '\n')
			} else {
				text = appendChecksum(text[:len(text)-1])
			}
			if err := put(ctx, s.bucket, erasureName(history, e.ID), text); err != nil {
				return err
			}
			return s.putReceipt(ctx, history, receipt{e.ID, k.Origin})
		})
	}
	return g.Wait()
}

const checksumField = `,"sha256":"`

// appendChecksum ends a JSON object with the SHA-256 of what comes before. Without it, one flipped bit
// would have a restore erase somebody else.
func appendChecksum(fields []byte) []byte {
	return fmt.Appendf(slices.Clip(fields), "%s%x\"}\n", checksumField, sha256.Sum256(fields))
}

func checksumFits(text []byte) bool {
	at := bytes.LastIndex(text, []byte(checksumField))
	return at >= 0 && bytes.Equal(text, appendChecksum(text[:at]))
}

// getErasures reads the erasures in a history's folder, and adds those that it has lost.
func (s *Store) getErasures(ctx context.Context, history firn.ID) ([]backup.KeptErasure, error) {
	receipts, err := s.receipts(ctx, history)
	if err != nil {
		return nil, err
	}
	ids, err := s.erasureIDs(ctx, history)
	if err != nil {
		return nil, err
	}
	all := make([]backup.KeptErasure, len(ids))
	g, ctx := errgroup.WithContext(ctx)
	g.SetLimit(erasuresAtOnce)
	for i, id := range ids {
		g.Go(func() (err error) {
			all[i], err = s.getErasure(ctx, history, id)
			return err
		})
	}
	if err := g.Wait(); err != nil {
		return nil, err
	}
	return append(all, s.lostErasures(history, receipts, ids)...), nil
}

// getErasure reads one erasure. An object that is corrupt or needs another key sets the result's Err.
func (s *Store) getErasure(ctx context.Context, history, id firn.ID) (backup.KeptErasure, error) {
	kept, err := s.parseErasure(ctx, history, id)
	switch {
	case errors.Is(err, firn.ErrInvalid):
		// Older releases let a restored node without the key write under an encrypted prefix.
		plain, plainErr := (&Store{bucket: bucket.WithoutKey(s.bucket)}).parseErasure(ctx, history, id)
		if !errors.Is(plainErr, firn.ErrInvalid) && !errors.Is(plainErr, firn.ErrDamaged) {
			plain.Unencrypted = true
			return plain, plainErr
		}
	case errors.Is(err, firn.ErrDamaged):
		err = firn.Errorf(firn.ErrDamaged, "%v; delete it so that a running cluster uploads it again, or pass that erasure to firn restore with --erasures", err)
	default:
		return kept, err
	}
	return backup.KeptErasure{Erasure: firn.Erasure{ID: id}, Origin: history, Err: err}, nil
}

func (s *Store) parseErasure(ctx context.Context, history, id firn.ID) (kept backup.KeptErasure, _ error) {
	name := erasureName(history, id)
	text, err := s.get(ctx, name, erasureBytesMax)
	if err != nil {
		return kept, err
	}
	extra := struct {
		Origin firn.ID
		SHA256 string // "": an earlier release has written it
	}{Origin: history}
	if json.Unmarshal(text, &kept.Erasure) != nil || json.Unmarshal(text, &extra) != nil || kept.Erasure.ID != id {
		return kept, s.errDamaged(name, "it is not the JSON of that erasure")
	}
	if extra.SHA256 != "" && !checksumFits(text) {
		return kept, s.errDamaged(name, "its checksum does not match")
	}
	kept.Origin, kept.Unchecked = extra.Origin, extra.SHA256 == ""
	return kept, nil
}

// checkReadable returns the error of the first erasure that cannot be read.
func checkReadable(kept []backup.KeptErasure) error {
	for i := range kept {
		if kept[i].Err != nil {
			return kept[i].Err
		}
	}
	return nil
}

// relatives returns the other histories of the same cluster, the oldest first.
func (s *Store) relatives() []History {
	return slices.DeleteFunc(slices.Clone(s.Others), func(h History) bool { return h.Cluster != s.Cluster })
}

// KeptErasures returns the erasures of all the cluster's histories, each once. One that cannot be read
// is left out if another folder has its id, or if it is given. The bucket has every erasure that this
// history has made before until.
func (s *Store) KeptErasures(ctx context.Context, given []firn.Erasure) (all []backup.KeptErasure, until time.Time, err error) {
	until, err = s.newestMoment(ctx) // before the lists, which may grow
	if err != nil {
		return nil, until, err
	}
	listedAt, readable := map[backup.ErasureKey]int{}, map[firn.ID]bool{}
	for i := range given {
		readable[given[i].ID] = true
	}
	var folders []erasureFolder
	for _, h := range append([]History{s.History}, s.relatives()...) {
		kept, err := s.getErasures(ctx, h.ID)
		if err != nil {
			return nil, until, err
		}
		folders = append(folders, erasureFolder{h.ID, preferGiven(kept, given)})
	}
	if err := s.checkAgreement(folders); err != nil {
		return nil, until, err
	}
	for _, f := range folders {
		for _, k := range f.kept {
			if k.Unencrypted && k.Origin == s.ID { // an older release has handed it on to this encrypted history
				k.Origin = firn.ID{}
			}
			key := backup.KeyOf(&k.Erasure)
			if at, isListed := listedAt[key]; !isListed {
				all, listedAt[key] = append(all, k), len(all)
			} else if all[at].Unchecked && !k.Unchecked && k.Err == nil { // the key does not cover the rules
				all[at].Erasure, all[at].Unchecked = k.Erasure, false
			}
			if k.Err == nil {
				readable[k.Erasure.ID] = true
			}
		}
	}
	return slices.DeleteFunc(all, func(k backup.KeptErasure) bool { return k.Err != nil && readable[k.Erasure.ID] }), until, nil
}

// newestMoment returns the latest time up to which the history is known to have all that happened.
func (s *Store) newestMoment(ctx context.Context) (end time.Time, _ error) {
	bases, err := s.Bases(ctx)
	if err != nil || len(bases) == 0 {
		return end, err
	}
	for _, b := range slices.Backward(bases) {
		if m, err := s.head(ctx, b); err == nil && !m.Local { // without it the answer is only earlier
			end = m.Taken
			break
		}
	}
	for o, err := range s.logAfter(ctx, bases[len(bases)-1].Index) {
		if err != nil {
			return end, err
		}
		if o.marked {
			end = later(end, record.Time(o.micros))
		}
	}
	return end, nil
}
