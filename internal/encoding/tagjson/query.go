package tagjson

import (
	"fmt"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonline"
)

const (
	exampleItem  = `{"types":["Booked"],"tags":["room:1"]}`
	exampleQuery = `{"items":[` + exampleItem + `]}`

	membersMax = 16 // more than a query or an item has
)

// ParseQuery reads and checks {"items":[{"types":[…],"tags":[…]},…]}.
func ParseQuery(text []byte) (match firn.Match, err error) {
	members, err := jsonline.MembersUpTo(text, membersMax)
	if err != nil {
		return nil, fmt.Errorf("%#.60q is not a valid query (%v); write it like %s", text, err, exampleQuery)
	}
	var items [][]byte
	for _, m := range members {
		if m.Name != "items" {
			return nil, fmt.Errorf("unknown key %.64q; write a query like %s", m.Name, exampleQuery)
		}
		if items, err = elements(&m, "objects like "+exampleItem); err != nil {
			return nil, err
		}
	}
	match = make(firn.Match, len(items))
	names := 0
	for i := 0; i < len(items) && names <= elementsMax; i++ { // beyond that, Check refuses it anyway
		if match[i], err = parseItem(items[i]); err != nil {
			return nil, fmt.Errorf("items[%d]: %w", i, err)
		}
		names += len(match[i].Types) + len(match[i].Tags)
	}
	return match, match.Check()
}

func parseItem(text []byte) (item firn.MatchItem, err error) {
	members, err := jsonline.MembersUpTo(text, membersMax)
	for i := 0; err == nil && i < len(members); i++ {
		switch m := &members[i]; m.Name {
		case "types":
			item.Types, err = stringsOf(m)
		case "tags":
			item.Tags, err = stringsOf(m)
		case "all":
			if item.All = string(m.Value) == "true"; !item.All && string(m.Value) != "false" {
				err = fmt.Errorf("all is %.40s; it must be true or false", m.Value)
			}
		default:
			err = fmt.Errorf("unknown key %.64q; valid keys are types, tags and all", m.Name)
		}
	}
	return item, err
}

// Query is the inverse of [ParseQuery].
func Query(match firn.Match) []byte {
	items := make([][]byte, len(match))
	for i, item := range match {
		var o jsonline.Object
		if len(item.Types) > 0 {
			o.Strings("types", item.Types)
		}
		if len(item.Tags) > 0 {
			o.Strings("tags", item.Tags)
		}
		if item.All {
			o.Bool("all", true)
		}
		items[i] = o.Bytes()
	}
	var o jsonline.Object
	o.JSON("items", jsonline.List(items))
	return o.Bytes()
}
