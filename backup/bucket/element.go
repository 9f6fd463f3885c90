package bucket

import (
	"encoding/xml"
	"slices"
	"strconv"
	"strings"
)

// element is any XML. Unlike a struct with a field for each name, it keeps what Firn does not know.
// The zero value stands for a missing element.
type element struct {
	XMLName  xml.Name
	Content  string    `xml:",chardata"`
	Children []element `xml:",any"`
}

func (e element) name() string  { return e.XMLName.Local }
func (e element) text() string  { return strings.TrimSpace(e.Content) }
func (e element) exists() bool  { return e.name() != "" }
func (e element) isEmpty() bool { return e.text() == "" && len(e.Children) == 0 }

// number returns 0 for anything but a positive number.
func (e element) number() int {
	n, err := strconv.ParseInt(e.text(), 10, 32)
	if err != nil {
		return 0
	}
	return max(0, int(n))
}

// isSet reports whether an element has another value than those that servers write for none.
func (e element) isSet() bool { return !e.isEmpty() && e.text() != "0" }

func (e element) all(name string) []element {
	return slices.DeleteFunc(slices.Clone(e.Children), func(c element) bool { return c.name() != name })
}

func (e element) child(name string) element {
	if all := e.all(name); len(all) > 0 {
		return all[0]
	}
	return element{}
}

// other returns the first child that has none of some names.
func (e element) other(names ...string) element {
	for _, c := range e.Children {
		if !slices.Contains(names, c.name()) {
			return c
		}
	}
	return element{}
}
