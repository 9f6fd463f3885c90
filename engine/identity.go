package engine

import (
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/keys"
)

// Fork says that a restore or a recovery began a history after a position.
type Fork = keys.Fork

// Forks returns where the store has left earlier histories, by position. The caller must
// not change them. They are for clients whose checkpoints cannot carry a history.
func (e *Engine) Forks() []Fork { return e.published.Load().Identity.Forks }

func (a *applier) setIdentity(item *command.SetIdentity) error {
	next := keys.Identity{Cluster: item.Cluster, History: item.History, Forks: a.identity.Forks}
	newHistory := a.identity.Cluster == item.Cluster && a.identity.History != item.History
	if newHistory && a.version >= command.VersionForks {
		next.Forks = a.identity.Forked(a.progress.Head, item.History)
	}
	a.identity = next
	a.value = a.identity.Append(a.value[:0])
	return a.set(keys.Meta(keys.MetaIdentity), a.value)
}
