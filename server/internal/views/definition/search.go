package definition

import (
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/strictyaml"
	"github.com/firndb/firn/server/internal/views/words"
)

// WordsVersion is part of the id of a plan with a search index. Only tests change it.
var WordsVersion = words.Version

// formerWordsVersion is that of release 0.6, whose Go had older Unicode tables.
const formerWordsVersion = "2, 15.0.0, 15.0.0, 15.0.0"

// SearchedKey is the number of _key in a list of searched columns.
const SearchedKey = -1

func (d *Definition) parseSearch(r *strictyaml.Reader, n *strictyaml.Node) {
	for _, name := range texts(r, n, "search") {
		switch i := d.ColumnIndex(name); {
		case name == "_key":
			d.Search = append(d.Search, SearchedKey)
		case i < 0:
			r.Fault(n, "search refers to %q, which is not a column of the view", strictyaml.Clip(name))
		case d.Columns[i].Type != firn.TextColumn:
			r.Fault(n, "search refers to %s, which is of type %s; only text columns are searchable, so copy it to one in a rule", name, d.Columns[i].Type)
		default:
			d.Search = append(d.Search, i)
		}
	}
	d.Search = slices.Compact(slices.Sorted(slices.Values(d.Search)))
}

// WithoutSearch returns a plan with the same id that has no search index.
func (p *Plan) WithoutSearch() *Plan {
	scanning, d := *p, *p.Definition
	scanning.Definition, d.Search = &d, nil
	return &scanning
}
