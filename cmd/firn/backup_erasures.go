package main

import (
	"fmt"
	"time"

	"github.com/firndb/firn"
)

// clusterErasures returns the erasures to keep beside a backup. The backup counts as taken when they
// were asked for, so that the list is complete up to that time.
func (o *backupOptions) clusterErasures(s *session) (all []firn.Erasure, asked time.Time, _ error) {
	asked = s.now()
	for e, err := range s.db.Erasures(s.ctx, firn.Consistency{Local: o.local}) {
		switch {
		case err == nil:
			all = append(all, e)
		case o.local: // it may be the last chance for a backup
			fmt.Fprintf(s.err, "warning: the list of erasures stored with the backups was not updated: %v\n", err)
		default:
			return nil, asked, err
		}
	}
	s.patience.Moved()
	return all, asked, nil
}
