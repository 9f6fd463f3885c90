package continuous

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
)

// bucketRecord is what a cluster remembers about its bucket. It is replicated, so it outlasts
// the flags of any node, and a copy of a disk has it as of the moment of copying.
type bucketRecord struct {
	Cluster firn.ID `json:"cluster"`
	History firn.ID `json:"history"`

	Settings Settings `json:"settings,omitzero"`

	// ExpiryFrom is written by Firn 0.6, for a day after it has adopted settings for backups that
	// existed. Their earlier retention is not known, and may have been longer.
	ExpiryFrom time.Time `json:"expiry_from,omitzero"`

	// The reasons to refuse changes; see refusal.go.
	Replaced      replacement `json:"replaced,omitzero"`
	Unchecked     bool        `json:"unchecked,omitempty"`     // the cluster was founded while its bucket was unreachable
	FoundedBeside firn.ID     `json:"founded_beside,omitzero"` // an earlier cluster that it has found there
	Unrelated     firn.ID     `json:"unrelated,omitzero"`      // such a cluster, after firn bucket confirm

	Epoch  uint64  `json:"epoch,omitempty"`  // grows with each firn bucket claim
	Claims []claim `json:"claims,omitempty"` // the oldest first

	// Dir is the data directory of a cluster that has one node. Another one at a start shows a disk
	// that was moved or copied; the same one shows nothing.
	Dir     string    `json:"dir,omitempty"`
	MovedAt time.Time `json:"moved_at,omitzero"`

	ClaimedAt time.Time `json:"claimed_at,omitzero"` // by the last firn bucket claim, which covers all directories copied before

	ParentURL string `json:"parent_url,omitempty"` // the bucket of the cluster of which this one is a copy

	// Locations has the URLs at which this history has written its marker; see location.go.
	Locations map[string]extent `json:"locations,omitzero"`
	Setback   *setback          `json:"setback,omitempty"`   // that nobody has confirmed
	Dismissed []rival           `json:"dismissed,omitempty"` // by firn bucket confirm

	// Inherited is the URL at which an earlier history had backups, until this one has looked there.
	Inherited string `json:"inherited,omitempty"`

	index uint64 // at which it was set
}

// claim is one leader's announcement that it writes to the history.
type claim struct {
	ID   firn.ID `json:"id"`
	Term uint64  `json:"term"`
	End  uint64  `json:"end,omitempty"` // the index of the term's last command; 0: the term lasts
}

// claimsKept bounds the claims that are remembered without being in the bucket. One may still
// arrive there, or be under a prefix to which the cluster returns.
const claimsKept = 64

// readRecord returns a store's record. A restored store inherits the settings, unless it is a copy.
func readRecord(e *engine.Engine) (r bucketRecord, _ error) {
	stored := e.BucketRecord()
	if stored.Index > 0 {
		if err := json.Unmarshal([]byte(stored.Data), &r); err != nil {
			return r, firn.Errorf(firn.ErrDamaged, "the cluster's record of its bucket is not JSON (%v); run firn verify", err)
		}
	}
	cluster, history := e.Identity()
	switch {
	case r.Cluster != cluster:
		r = bucketRecord{ParentURL: cmp.Or(r.Settings.URL, r.ParentURL)}
	case r.History != history:
		if r.Locations[r.Settings.URL].HasBase {
			r.Inherited = r.Settings.URL
		}
		r = bucketRecord{Settings: r.Settings, ParentURL: r.ParentURL, Inherited: r.Inherited}
	}
	r.Cluster, r.History, r.index = cluster, history, stored.Index
	for i := range r.Claims {
		if r.Claims[i].End == 0 {
			r.Claims[i].End = stored.TermEnd
		}
	}
	if r.Locations == nil && len(r.Claims) > 0 { // an earlier release has saved it, and has also written a marker before each claim
		r.setExtent(r.Settings.URL, extent{})
	}
	return r, nil
}

// RecordOfCopy returns the command that keeps a new copy from its parent's bucket. url counts if the
// parent has remembered none, as below cluster version 5.
func RecordOfCopy(e *engine.Engine, url string) (*command.SetBucketRecord, error) {
	r, err := readRecord(e)
	if err != nil {
		return nil, err
	}
	r.ParentURL = cmp.Or(r.ParentURL, url)
	data, err := json.Marshal(r)
	if err != nil {
		return nil, err
	}
	_, term := e.Applied()
	return &command.SetBucketRecord{Term: term, Replaces: r.index, Data: data}, nil
}

// save replicates the record as the leader of a term. It fails if another was saved since it was read.
// The caller has read it after a ReadIndex in that term.
func (r *bucketRecord) save(ctx context.Context, e *engine.Engine, to Replica, term uint64) error {
	applied, _ := e.Applied()
	for i := range r.Claims {
		if c := &r.Claims[i]; c.End == 0 && c.Term != term { // this term had no command when the record was read
			c.End = applied
			if end := e.BucketRecord().TermEnd; end > 0 {
				c.End = end
			}
		}
	}
	data, err := json.Marshal(r)
	if err != nil {
		return err
	}
	return to.Propose(ctx, &command.SetBucketRecord{Term: term, Replaces: r.index, Data: data})
}

// claimOf returns the newest claim, if it was made in a term.
func (r *bucketRecord) claimOf(term uint64) (_ firn.ID, ok bool) {
	if n := len(r.Claims); n > 0 && r.Claims[n-1].Term == term {
		return r.Claims[n-1].ID, true
	}
	return firn.ID{}, false
}

func (r *bucketRecord) hasClaim(id firn.ID) bool {
	return slices.ContainsFunc(r.Claims, func(c claim) bool { return c.ID == id })
}

// addClaim makes a new claim, and forgets old ones that are not in the bucket.
func (r *bucketRecord) addClaim(term uint64, inBucket writers) firn.ID {
	old := max(0, len(r.Claims)-claimsKept)
	kept := slices.DeleteFunc(slices.Clone(r.Claims[:old]), func(c claim) bool { return !inBucket.has(claimMarker, c.ID) })
	added := claim{ID: firn.NewID(), Term: term}
	r.Claims = slices.Concat(kept, r.Claims[old:], []claim{added})
	return added.ID
}

// soleDir returns [bucketRecord].Dir as it is at present.
func (e *env) soleDir() string {
	if len(e.replica.Members()) > 0 {
		return ""
	}
	return e.Dir
}

func (r *bucketRecord) hasMovedTo(dir string) bool { return r.Dir != "" && dir != "" && r.Dir != dir }
