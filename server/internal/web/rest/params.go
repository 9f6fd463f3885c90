package rest

import (
	"net/url"

	"github.com/firndb/firn/internal/encoding/jsonline"
	"github.com/firndb/firn/internal/encoding/lists"
	"github.com/firndb/firn/server/internal/web/query"
)

// ParamsInBody returns the fields of the body as the parameters of a URL. A list stands for a
// repeated parameter, and null for none.
func (c *Call) ParamsInBody() (url.Values, error) {
	members, err := c.members()
	if err != nil {
		return nil, err
	}
	params := url.Values{}
	for _, m := range members {
		values := [][]byte{m.Value}
		switch {
		case m.Name == query.ClusterID: // it was checked before the body was read
			return nil, invalid("%s is not allowed in the body; pass it in the URL", m.Name)
		case m.IsNull():
			continue
		case m.Value[0] == '[':
			if values, err = elements(m.Name, m.Value); err != nil {
				return nil, err
			}
		}
		if len(values) == 0 { // left out, it would select everything
			return nil, invalid("%.80q is an empty list; add a value, or omit it", m.Name)
		}
		for _, value := range values {
			text, err := paramText(m.Name, value)
			if err != nil {
				return nil, err
			}
			if m.Name == "types" && m.Value[0] == '[' { // without the quotes, a comma would split the type
				text = lists.Quote(text)
			}
			params.Add(m.Name, text)
		}
	}
	return params, nil
}

func paramText(name string, value []byte) (string, error) {
	switch value[0] {
	case '"':
		text, err := (&jsonline.Member{Name: name, Value: value}).String()
		if err != nil {
			return "", invalid("invalid body: %v", err)
		}
		return text, nil
	case '[', 'n':
	case '{':
		if name == "query" {
			return string(value), nil
		}
	default:
		return string(value), nil
	}
	return "", invalid("%.80q has the value %.40s; it must be a string, a number, true or false", name, value)
}
