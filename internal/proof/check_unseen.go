package proof

import "github.com/firndb/firn"

// unseenTally sums up the positions that no read showed to the sealer. Nothing says whose they
// were, but only a later tombstone, truncation or scavenge can have caused that.
type unseenTally struct {
	closed Finding // those before such a record
	open   Finding
}

func (u *unseenTally) add(first, last firn.Position) {
	if u.open.Events == 0 {
		u.open.FirstPosition = first
	}
	u.open.LastPosition = last
	u.open.Events += uint64(last-first) + 1
}

func (u *unseenTally) closeBefore(record firn.Position) {
	if u.open.Events == 0 || record < u.open.LastPosition {
		return
	}
	if u.closed.Events == 0 {
		u.closed.FirstPosition = u.open.FirstPosition
	}
	u.closed.LastPosition = u.open.LastPosition
	u.closed.Events += u.open.Events
	u.open = Finding{}
}

func (u *unseenTally) report(c *checker) error {
	u.closed.Verdict, u.closed.Detail = Unseen, "the store did not show them to the sealer; a later truncation, tombstone or scavenge may have removed them"
	u.open.Verdict, u.open.Detail = Missing, "the store did not show them to the sealer, and has no record of a removal after them"
	for _, f := range []*Finding{&u.closed, &u.open} {
		if f.Events == 0 {
			continue
		}
		c.summary.Counts[f.Verdict] += f.Events
		if err := c.add(f); err != nil {
			return err
		}
	}
	return nil
}
