package importer

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/textfile"
	"github.com/firndb/firn/internal/noevents"
)

// earlierImport is an import that has stored events before this run.
type earlierImport struct {
	progress
	name   string
	at     firn.Position // of its last step
	shared int           // events that it has stored of the records in the file at hand, as far as is known
}

// listName is the name under which users who are no admins keep a list of their imports, because
// they may not list the streams of the system. Its events have the name of an import as their data.
const (
	listName   = "(list)"
	listedType = "ImportListed"
)

// progressPrefix begins the names of the streams that are beside this import's progress.
func (im *importer) progressPrefix() string { return strings.TrimSuffix(im.stream, im.result.Name) }

// progressStreams returns the streams with the progress of imports, and whether these are all.
func (im *importer) progressStreams() (streams []string, isComplete bool, _ error) {
	err := im.retry(func(ctx context.Context) error {
		streams = nil
		for info, err := range im.db.Streams(ctx, firn.StreamQuery{Prefix: im.progressPrefix(), System: true}) {
			if err != nil {
				return err
			}
			streams = append(streams, info.Name)
		}
		return nil
	})
	if !errors.Is(err, firn.ErrForbidden) {
		return streams, true, err
	}
	listed, err := im.readEvents(firn.Query{Stream: im.progressPrefix() + listName})
	if errors.Is(err, firn.ErrForbidden) {
		return nil, false, nil
	}
	for _, e := range listed {
		var name string
		if json.Unmarshal(e.Data, &name) == nil {
			streams = append(streams, im.progressPrefix()+name)
		}
	}
	return streams, false, err
}

// addToList adds this import to the list of a user who is no admin. Its id lets it in only once.
func (im *importer) addToList() error {
	name, _ := json.Marshal(im.result.Name) // a string cannot fail
	draft := firn.Draft{ID: firn.NameID(firn.ID{}, im.stream), Type: listedType, Data: name}
	_, err := im.append(nil, []firn.Write{firn.To(im.progressPrefix()+listName, firn.Any, draft)})
	if errors.Is(err, firn.ErrForbidden) { // the user's rules name only this import's stream
		return nil
	}
	return err
}

// earlierImports returns the imports that have stored events, without this one, and whether these
// are all.
func (im *importer) earlierImports() (all []earlierImport, isComplete bool, _ error) {
	streams, isComplete, err := im.progressStreams()
	if err != nil {
		return nil, false, err
	}
	for _, stream := range streams {
		last, err := im.readEvents(firn.Query{Stream: stream, Backwards: true, Limit: 1})
		if err != nil && !errors.Is(err, firn.ErrForbidden) {
			return nil, false, err
		}
		p := earlierImport{name: strings.TrimPrefix(stream, im.progressPrefix())}
		if stream != im.stream && len(last) > 0 && json.Unmarshal(last[0].Data, &p.progress) == nil && p.Events > 0 {
			p.at = last[0].Position
			all = append(all, p)
		}
	}
	return all, isComplete, nil
}

// readEvents returns the events of a query as they are stored. What is deleted has none.
func (im *importer) readEvents(q firn.Query) (events []firn.Event, err error) {
	q.Raw = true
	err = im.retry(func(ctx context.Context) error {
		events = nil
		for e, err := range im.db.Read(ctx, q) {
			if err != nil {
				return err
			}
			events = append(events, e)
		}
		return nil
	})
	if noevents.Is(err) || errors.Is(err, firn.ErrInvalid) { // no stream has an invalid name
		return nil, nil
	}
	return events, err
}

// stoppedBeforeEnd reports whether it has stored every record up to its line, and no further.
func (p *earlierImport) stoppedBeforeEnd() bool { return !p.Done && p.Refused == 0 && p.Held == 0 }

// mayBeMendedAs reports whether it left records out, and a file looks like its corrected one.
func (p *earlierImport) mayBeMendedAs(file string, lines int) bool {
	isIncomplete := p.Refused > 0 || !p.Done
	return isIncomplete && (p.Done && lines == p.Line || file == p.File && file != "-" && lines >= p.Line)
}

// describe names its file and its flags.
func (p *earlierImport) describe() string {
	text := textfile.ShownPath(p.File) + ", with " + cmp.Or(p.Mapping, "no column flags")
	if p.hasOldRules() {
		text += ", by an earlier release that read some rows differently"
	}
	return text
}

// flagOf returns the value of a flag in Options.Mapping, up to the next flag.
func flagOf(mapping, name string) string {
	_, value, _ := strings.Cut(" "+mapping, " --"+name+" ")
	value, _, _ = strings.Cut(value, " --")
	return value
}
