package definition

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io"
	"maps"
	"regexp"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/snapshot"
)

// FileFormat is the format of the views' file. A file of another one is removed, and all views
// are built again. To keep their rows meanwhile, change the ids instead; see schema/upgrade.go.
const FileFormat = 5

// rowsVersion is a part of every plan's id. Raise it when all views must be built again.
const rowsVersion = 4

// Plan is a definition with everything else that its rows depend on. It is immutable.
type Plan struct {
	*Definition
	ID        string // a hash of all that
	FormerID  string // in release 0.6; it differs only for a plan with a search index
	Shapes    Shapes
	Upcasters string // identifies those of its categories; "": there are none
	UsesTags  bool

	NotesTruncations bool // a stream can lose events, and leave no partial row; see schema/truncated.go

	MayRound       bool // its rows may differ from those before command.VersionExactRules
	RoutesMayRound bool // the same for its key, each and remember

	Additive    *Additive // nil: its rows have no ledgers
	NotAdditive string    // why a view with a key has none, for users

	fold    *snapshot.Declared
	members []snapshot.MemberName // of the columns

	upcastsInBinary bool
	storesQuotients bool // its rules are exact, and it has a decimal column
	comparesZoned   bool // its rules are exact, and it has a time(ZONE) column
}

// wholeEvent matches programs that may see an event's tags.
var wholeEvent = regexp.MustCompile(`tags|\$event($|[^.]|\.[^a-z])`)

// NewPlan joins a definition with the fold and the upcasters that it needs.
func NewPlan(d *Definition, shapes Shapes, rebuild string) (p *Plan, err error) {
	p = &Plan{Definition: d, fold: d.rules, Shapes: shapes}
	if d.Fold != "" {
		if p.fold, err = shapes.Fold(d.Fold); err != nil {
			return nil, err
		}
	}
	p.fold = d.forColumns(p.fold)
	key := d.routing()
	p.makeExact()
	id, formerID := sha256.New(), sha256.New()
	h := io.MultiWriter(id, formerID)
	fmt.Fprintf(h, "%d %q %q %s %q %q %t %d %q", rowsVersion, d.Name, d.Follows, p.fold.RulesID(), key, d.Indexes, d.History, d.Retention, rebuild)
	for _, c := range d.Columns {
		fmt.Fprintf(h, " %q %s", c.Name, c.Declared())
		if c.times != nil {
			fmt.Fprintf(h, " %q", c.times)
		}
		p.members = append(p.members, snapshot.NewMemberName(c.Name))
	}
	if d.Search != nil {
		fmt.Fprintf(id, " %d %q", d.Search, WordsVersion)
		fmt.Fprintf(formerID, " %d %q", d.Search, formerWordsVersion)
	}
	ignoresSome := slices.Contains(slices.Collect(maps.Values(p.fold.RuleTexts())), "ignore")
	p.NotesTruncations = d.HasKey() || ignoresSome && !d.Lenient
	if dependsOnChecks := d.HasKey() || p.MayRound || ignoresSome; dependsOnChecks && !d.Lenient {
		fmt.Fprint(h, " checked")
	}
	if d.DatesPartials() != d.History {
		fmt.Fprint(h, " partials")
	}
	for _, category := range d.Categories {
		upcasters, err := shapes.Upcasters(category)
		if err != nil {
			return nil, err
		}
		fmt.Fprintf(h, " %q", upcasters)
		p.Upcasters += upcasters
	}
	if p.Upcasters != "" {
		fmt.Fprint(h, " true") // ids of stored builds have it; those from before decimal numbers have false
	}
	if p.UsesTags = wholeEvent.MatchString(key) || wholeEvent.Match(p.fold.JSON()); p.UsesTags {
		fmt.Fprintf(h, " %q", shapes.Tags())
	}
	if p.MayRound {
		fmt.Fprint(h, " exact")
	}
	if d.HasKey() {
		if p.Additive, err = newAdditive(p); err != nil {
			p.NotAdditive = err.Error()
		} else {
			fmt.Fprint(h, " ledgers")
		}
	}
	if slices.ContainsFunc(d.Columns, func(c Column) bool { return c.Type == firn.TimeColumn }) {
		fmt.Fprintf(h, " times %d", timesVersion)
	}
	p.ID, p.FormerID = hex.EncodeToString(id.Sum(nil)[:12]), hex.EncodeToString(formerID.Sum(nil)[:12])
	return p, nil
}

// CheckBeside returns an error if a definition does not fit the folds and upcasters in force.
func (d *Definition) CheckBeside(shapes Shapes) error {
	_, err := NewPlan(d, shapes, "")
	return err
}
