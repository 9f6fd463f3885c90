package continuous

import (
	"context"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup"
)

// AddErasuresOf records erasures beside this history's backups. origin has made them; it may be a later
// history that has no backup here.
func (s *Store) AddErasuresOf(ctx context.Context, origin firn.ID, erasures []firn.Erasure) error {
	ids, err := s.erasureIDs(ctx, s.ID)
	if err != nil {
		return err
	}
	var missing []backup.KeptErasure
	for _, e := range erasures {
		if !slices.Contains(ids, e.ID) {
			missing = append(missing, backup.KeptErasure{Erasure: e, Origin: origin})
		}
	}
	return s.putKept(ctx, s.ID, missing)
}
