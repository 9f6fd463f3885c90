package replication

import "github.com/hashicorp/raft"

// The library limits a request by a number of entries, which must be low, because an
// entry may be large (see requestEntries). But a follower that is behind would then
// get only a few small entries for each round trip and each sync. If more are
// appended meanwhile, it never catches up. So full requests get more entries, as long
// as these are small.
const (
	filledEntries = 256
	filledBytes   = 512 << 10
)

// fill adds the next entries of the log to a full request.
func (t *transport) fill(args *raft.AppendEntriesRequest) {
	r := t.raft.Load()
	if r == nil || len(args.Entries) != requestEntries {
		return
	}
	entries, bytes := args.Entries, 0
	for _, e := range entries {
		bytes += len(e.Data)
	}
	for last := r.LastIndex(); len(entries) < filledEntries; {
		next := entries[len(entries)-1].Index + 1
		if next > last {
			break
		}
		e, err := t.log.Entry(next)
		if err != nil {
			break
		}
		if bytes += len(e.Data); bytes > filledBytes {
			break
		}
		entries = append(entries, e)
	}
	// While this node leads in the term of the request, nobody else changes its log,
	// so what was read until now is consecutive.
	if r.State() == raft.Leader && r.CurrentTerm() == args.Term {
		args.Entries = entries
	}
}

// requestBytes limits the data of a request that has more than one entry. A follower
// stores nothing of a request that is interrupted.
const requestBytes = 4 << 20

// limitBytes shortens a request to requestBytes, or to its first entry.
func limitBytes(args *raft.AppendEntriesRequest) {
	bytes := 0
	for i, e := range args.Entries {
		if bytes += len(e.Data); bytes > requestBytes && i > 0 {
			args.Entries = args.Entries[:i]
			return
		}
	}
}
