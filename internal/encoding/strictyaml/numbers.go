package strictyaml

import "github.com/firndb/firn"

// Numbers returns the value of the key "numbers" among a definition's entries; "" if there is none.
func (r *Reader) Numbers(entries []Entry) firn.Numbers {
	for _, e := range entries {
		if e.Key != "numbers" {
			continue
		}
		text, ok := r.Text(e.Value, e.Key)
		if err := firn.Numbers(text).Check(); err == nil {
			return firn.Numbers(text)
		} else if ok {
			r.Fault(e.Value, "%v", err)
		}
	}
	return ""
}

// Numbers returns the numbers that a definition states; "" if it states none, or cannot be read.
func Numbers(text []byte) firn.Numbers {
	root, err := Document(text, "definition")
	if err != nil {
		return ""
	}
	var r Reader
	return r.Numbers(r.Entries(root, "the definition"))
}
