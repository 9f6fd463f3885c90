package contexts

import (
	"errors"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"go.yaml.in/yaml/v3"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/lists"
	"github.com/firndb/firn/internal/encoding/textfile"
)

// Create saves a new context. values has the keys of its file.
func (d Dir) Create(name string, values map[string]string) error {
	if d == "" {
		return firn.Errorf(firn.ErrInvalid, "there is no home directory to save the context in; set FIRN_CONFIG_DIR")
	}
	if !validName.MatchString(name) {
		return firn.Errorf(firn.ErrInvalid, "%.64q is not a valid name for a context; use up to 64 letters, digits, dots, - and _", name)
	}
	if _, err := os.Lstat(d.Path(name)); err == nil {
		return firn.Errorf(firn.ErrAlreadyExists, "the context %s already exists; change it with firn context update", name)
	}
	empty := &yaml.Node{Kind: yaml.DocumentNode, Content: []*yaml.Node{{Kind: yaml.MappingNode}}}
	return d.save(&Context{Name: name, Values: map[string]string{}}, empty, values)
}

// Update changes some keys of a context, and removes those with an empty value. The file keeps its comments.
func (d Dir) Update(name string, values map[string]string) error {
	c, err := d.Load(name)
	if err != nil {
		return err
	}
	text, err := textfile.Read(d.Path(name))
	if err != nil {
		return err
	}
	var document yaml.Node
	if err := yaml.Unmarshal(text, &document); err != nil {
		return firn.Errorf(firn.ErrInvalid, "%s: %v; change the file in an editor", d.Path(name), err)
	}
	return d.save(c, &document, values)
}

func (d Dir) save(c *Context, document *yaml.Node, values map[string]string) error {
	maps.Copy(c.Values, values)
	if err := c.check(); err != nil {
		return firn.Errorf(firn.ErrInvalid, "--%v", err)
	}
	for _, key := range slices.Sorted(maps.Keys(values)) {
		setKey(document.Content[0], key, values[key])
	}
	text, err := yaml.Marshal(document)
	if err != nil {
		return err
	}
	return replaceFile(d.Path(c.Name), text)
}

func setKey(mapping *yaml.Node, key, value string) {
	i := 0
	for i < len(mapping.Content) && mapping.Content[i].Value != key {
		i += 2
	}
	if i == len(mapping.Content) {
		mapping.Content = append(mapping.Content, &yaml.Node{Kind: yaml.ScalarNode, Value: key}, &yaml.Node{Kind: yaml.ScalarNode})
	}
	n := mapping.Content[i+1]
	if n.Kind == yaml.SequenceNode { // of addresses
		n.Content = nil
		for _, item := range lists.Split(value) {
			n.Content = append(n.Content, &yaml.Node{Kind: yaml.ScalarNode, Value: item})
		}
	} else {
		n.Value, n.Tag = value, ""
	}
	if value == "" {
		mapping.Content = slices.Delete(mapping.Content, i, i+2)
	}
}

// Use makes a context the current one.
func (d Dir) Use(name string) error {
	if _, err := d.Load(name); err != nil {
		return err
	}
	return replaceFile(d.currentFile(), []byte(name+"\n"))
}

// Unset leaves no context current.
func (d Dir) Unset() error {
	if current, err := d.Current(); current == "" && err == nil {
		return nil
	}
	return os.Remove(d.currentFile())
}

// Delete removes a context, but not the files that it names.
func (d Dir) Delete(name string) error {
	if err := d.require(name); err != nil {
		return err
	}
	if err := os.Remove(d.Path(name)); err != nil {
		return err
	}
	if current, err := d.Current(); err != nil || current != name {
		return err
	}
	return d.Unset()
}

// replaceFile lets a concurrent command see the old text or the new one. A symbolic link stays a link.
func replaceFile(path string, text []byte) error {
	if target, err := filepath.EvalSymlinks(path); err == nil {
		path = target
	}
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return err
	}
	f, err := os.CreateTemp(filepath.Dir(path), ".new-*")
	if err != nil {
		return err
	}
	defer func() { _ = os.Remove(f.Name()) }() // gone after the rename
	_, err = f.Write(text)
	if err := errors.Join(err, f.Sync(), f.Close()); err != nil {
		return err
	}
	return os.Rename(f.Name(), path)
}
