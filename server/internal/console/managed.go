package console

import (
	"bytes"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonapi"
)

// managed describes a definition that firn apply manages.
type managed struct {
	Version uint64 // the last one that firn apply made
	Drifted bool   // another text is in force
}

// managedOf returns nil unless firn apply manages the definition. Its newest version is the first.
func managedOf(versions []jsonapi.Definition) *managed {
	var history []firn.Definition
	for _, d := range slices.Backward(versions) {
		history = append(history, d.Definition)
	}
	applied, found := firn.LastApplied(history)
	if !found {
		return nil
	}
	return &managed{Version: applied.Version, Drifted: !bytes.Equal(applied.Source, versions[0].Source)}
}
