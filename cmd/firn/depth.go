package main

import (
	"strings"

	"github.com/firndb/firn/backup"
	"github.com/firndb/firn/cmd/firn/internal/output"
	"github.com/firndb/firn/internal/restore"
	"github.com/firndb/firn/server"
)

// depth says how deeply a command has checked one kind of object.
type depth struct{ name, text string }

var (
	depthNone      = depth{"none", "not needed"}
	depthUnchecked = depth{"unchecked", "not checked"}
	depthListed    = depth{"listed", "only listed"}
	depthOpened    = depth{"opened", "opened for size and key (firn bucket verify --archive reads it)"}
	depthRead      = depth{"read", "read in full"}
)

// ifAny returns d, or depthNone if there are no such objects.
func (d depth) ifAny(objects int) depth {
	if objects == 0 {
		return depthNone
	}
	return d
}

// depths has a depth for each part of a backup.
type depths struct{ base, log, archive depth }

func (d depths) field() output.Field {
	var texts []string
	var fields []output.Field
	add := func(part string, is depth) {
		texts = append(texts, part+" "+is.text)
		fields = append(fields, output.Text(part, is.name))
	}
	add("base", d.base)
	add("log", d.log)
	add("archive", d.archive)
	return output.Value("depth", strings.Join(texts, ", "), output.ObjectLine(fields))
}

// plannedDepths returns how deeply a dry run has checked the backup.
func plannedDepths(p *restore.Plan) depths {
	return depths{depthListed, depthListed.ifAny(p.LogObjects()), depthUnchecked.ifAny(len(p.Base.Archived) + p.LogObjects())} // the log may archive layers
}

// restoredDepths returns how deeply a restore has checked it.
func restoredDepths(p *restore.Plan, done *server.Restored) depths {
	d := depths{depthRead, depthRead.ifAny(p.LogObjects()), depthRead.ifAny(len(p.Base.Archived) + done.ArchivedLayers)}
	if done.ArchivedLayers > 0 && p.Layers != restore.ReadLayers {
		d.archive = depthOpened
	}
	return d
}

// verifiedDepths returns how deeply [backup.Verify] has checked some backups.
func verifiedDepths(place backupLocation, list []backup.Listed) depths {
	d := depths{depthRead.ifAny(len(list)), depthNone, depthNone}
	if _, isBucket := place.(*backupBucket); isBucket {
		d.log = depthUnchecked
	}
	for i := range list {
		if len(list[i].NotCopied()) > 0 {
			d.archive = depthOpened
			break
		}
		if len(list[i].Archived) > 0 {
			d.archive = depthRead
		}
	}
	return d
}
