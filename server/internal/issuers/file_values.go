package issuers

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/firndb/firn/internal/encoding/rawjson"
	"github.com/firndb/firn/internal/encoding/strictyaml"
	"github.com/firndb/firn/internal/encoding/textfile"
)

// fields returns the values of a mapping by their keys. A key that ends with '?' is optional.
func (r *fileReader) fields(n *yaml.Node, what string, keys ...string) map[string]*yaml.Node {
	found := map[string]*yaml.Node{}
	for _, e := range r.Entries(n, what) {
		if !slices.Contains(keys, e.Key) && !slices.Contains(keys, e.Key+"?") {
			r.Fault(e.At, "unknown key %q in %s; valid keys are %s", strictyaml.Clip(e.Key), what, strings.ReplaceAll(strings.Join(keys, ", "), "?", ""))
		}
		found[e.Key] = e.Value
	}
	for _, key := range keys {
		if n.Kind == yaml.MappingNode && !strings.HasSuffix(key, "?") && found[key] == nil {
			r.Fault(n, "%s needs the key %s", what, key)
		}
	}
	return found
}

// text returns "" for a missing value.
func (r *fileReader) text(n *yaml.Node, what string) string {
	if n == nil {
		return ""
	}
	text, ok := r.Text(n, what)
	if ok && (text == "" || strings.TrimSpace(text) != text) {
		r.Fault(n, "%s is %q; it must be non-empty text without leading or trailing whitespace", what, strictyaml.Clip(text))
	}
	return text
}

// texts reads one text, or a list of them.
func (r *fileReader) texts(n *yaml.Node, what string) (all []string) {
	for _, item := range r.oneOrList(n, what) {
		all = append(all, r.text(item, what))
	}
	return all
}

func (r *fileReader) oneOrList(n *yaml.Node, what string) []*yaml.Node {
	if n != nil && n.Kind != yaml.SequenceNode {
		return []*yaml.Node{n}
	}
	return r.list(n, what)
}

func (r *fileReader) list(n *yaml.Node, what string) []*yaml.Node {
	if n == nil {
		return nil
	}
	if n.Kind == yaml.SequenceNode && len(n.Content) == 0 {
		r.Fault(n, "%s is an empty list; at least one item is required", what)
	}
	return r.Items(n, what)
}

func (r *fileReader) path(name string) string {
	if filepath.IsAbs(name) {
		return name
	}
	return filepath.Join(r.dir, name)
}

func (r *fileReader) claim(n *yaml.Node) rawjson.Pointer {
	text := r.text(n, "a claim")
	if text != "" && !strings.HasPrefix(text, "/") {
		r.Fault(n, "the claim %q must be a JSON pointer; write /%s", strictyaml.Clip(text), strictyaml.Clip(rawjson.EscapeToken(text)))
		return rawjson.Pointer{}
	}
	p, err := rawjson.ParsePointer(text)
	if err != nil {
		r.Fault(n, "%v", err)
	}
	return p
}

// choice returns one of two words, or "" for a missing value.
func (r *fileReader) choice(n *yaml.Node, what, one, other string) string {
	text := r.text(n, what)
	word := strings.ToLower(text)
	if word != "" && word != one && word != other {
		r.Fault(n, "%s is %q; it must be %s or %s", what, strictyaml.Clip(text), one, other)
	}
	return word
}

func (r *fileReader) flag(n *yaml.Node, what string) bool {
	return r.choice(n, what, "true", "false") == "true"
}

// secretFile returns the path and the content of a file with a secret.
func (r *fileReader) secretFile(n *yaml.Node, key string) (path, secret string) {
	name := r.text(n, key)
	if name == "" {
		return "", ""
	}
	secret, err := readSecret(r.path(name), key)
	if err != nil {
		r.Fault(n, "%v", err)
	}
	return r.path(name), secret
}

// readSecret does not quote the file's name, which could be the secret itself by mistake.
func readSecret(path, key string) (string, error) {
	text, err := textfile.Read(path)
	if err != nil {
		return "", fmt.Errorf("%s cannot be read: %s", key, strings.ReplaceAll(err.Error(), path, "the file"))
	}
	secret := strings.TrimSpace(string(text))
	if secret == "" || strings.ContainsAny(secret, "\r\n") {
		return "", fmt.Errorf("%s must name a file with one line, the secret", key)
	}
	return secret, nil
}
