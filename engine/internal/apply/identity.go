package apply

import (
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/keys"
)

func (a *Applier) setIdentity(item *command.SetIdentity) error {
	next := keys.Identity{Cluster: item.Cluster, History: item.History, Forks: a.identity.Forks}
	newHistory := a.identity.Cluster == item.Cluster && a.identity.History != item.History
	if newHistory && a.version >= command.VersionForks {
		next.Forks = a.identity.Forked(a.progress.Head, item.History)
	}
	a.identity = next
	a.value = a.identity.Append(a.value[:0])
	return a.set(keys.Meta(keys.MetaIdentity), a.value)
}
