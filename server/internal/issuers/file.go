package issuers

import (
	"crypto/sha256"
	"crypto/x509"
	"encoding/hex"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/certificate"
	"github.com/firndb/firn/internal/encoding/rawjson"
	"github.com/firndb/firn/internal/encoding/strictyaml"
	"github.com/firndb/firn/internal/encoding/textfile"
)

// issuer is one entry of the file. It does not change once it is in force.
type issuer struct {
	source
	audiences []string
	users     []mapping
	console   *consoleClient // nil: the console does not offer it

	provider *provider
}

// file is the content of the issuers file.
type file struct {
	all     []*issuer
	tenants map[string]bool // by the name of each user: whether its callers get a tenant
	digest  string
}

func (f *file) find(name string) *issuer {
	if i := slices.IndexFunc(f.all, func(is *issuer) bool { return is.name == name }); i >= 0 {
		return f.all[i]
	}
	return nil
}

// readFile also reads the files that the file names.
func readFile(path string) (*file, error) {
	text, err := textfile.ReadAtMost(path, strictyaml.DocumentBytesMax)
	if err != nil {
		return nil, firn.Errorf(firn.ErrInvalid, "the issuers file cannot be read: %v", err)
	}
	f, err := parseFile(text, filepath.Dir(path))
	if err != nil {
		return nil, firn.Errorf(firn.ErrInvalid, "the issuers file %s: %v", path, err)
	}
	return f, nil
}

// fileReader collects the faults of a file.
type fileReader struct {
	strictyaml.Reader
	dir      string            // to which paths are relative
	issuerOf map[string]string // by the name of a user
	file     file
}

func parseFile(text []byte, dir string) (*file, error) {
	root, err := strictyaml.Settings(text)
	if err != nil {
		return nil, err
	}
	r := &fileReader{dir: dir, issuerOf: map[string]string{}, file: file{tenants: map[string]bool{}}}
	if root.Kind != yaml.SequenceNode {
		return nil, fmt.Errorf("it must be a list that begins with '- issuer: https://…', or [] for none")
	}
	for _, n := range r.Items(root, "the file") {
		r.file.all = append(r.file.all, r.issuer(n))
	}
	if err := r.Err(); err != nil {
		return nil, err
	}
	r.file.digest = digestOf(r.file.all)
	return &r.file, nil
}

// fields returns the values of a mapping by their keys. A key that ends with '?' is optional.
func (r *fileReader) fields(n *yaml.Node, what string, keys ...string) map[string]*yaml.Node {
	found := map[string]*yaml.Node{}
	for _, e := range r.Entries(n, what) {
		if !slices.Contains(keys, e.Key) && !slices.Contains(keys, e.Key+"?") {
			r.Fault(e.At, "%q is no key of %s; the keys are %s", strictyaml.Clip(e.Key), what, strings.ReplaceAll(strings.Join(keys, ", "), "?", ""))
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
		r.Fault(n, "%s is %q; give text without blanks around it", what, strictyaml.Clip(text))
	}
	return text
}

// texts reads one text, or a list of them.
func (r *fileReader) texts(n *yaml.Node, what string) (all []string) {
	if n == nil {
		return nil
	}
	if n.Kind != yaml.SequenceNode {
		return []string{r.text(n, what)}
	}
	for _, item := range r.list(n, what) {
		all = append(all, r.text(item, what))
	}
	return all
}

func (r *fileReader) list(n *yaml.Node, what string) []*yaml.Node {
	if n == nil {
		return nil
	}
	if n.Kind == yaml.SequenceNode && len(n.Content) == 0 {
		r.Fault(n, "%s is an empty list; give at least one", what)
	}
	return r.Items(n, what)
}

func (r *fileReader) path(name string) string {
	if filepath.IsAbs(name) {
		return name
	}
	return filepath.Join(r.dir, name)
}

func (r *fileReader) issuer(n *yaml.Node) *issuer {
	f := r.fields(n, "an issuer", "issuer", "audience", "users", "keys?", "ca?", "console?")
	is := &issuer{audiences: r.texts(f["audience"], "audience")}
	is.name = r.text(f["issuer"], "issuer")
	if is.name != "" && r.file.find(is.name) != nil {
		r.Fault(f["issuer"], "the issuer %s is listed twice; give it one entry, with a list of audiences if need be", is.name)
	}
	is.keys, is.authorities = r.keys(f["keys"]), r.authorities(f["ca"])
	if f["console"] != nil {
		is.console = r.console(f["console"])
	}
	if is.discovers = f["keys"] == nil || is.console != nil; is.discovers && is.name != "" {
		r.checkURL(f["issuer"], is.name)
	}
	for _, item := range r.list(f["users"], "users") {
		if last := len(is.users) - 1; last >= 0 && len(is.users[last].when) == 0 {
			r.Fault(item, "no token gets here, because the entry before has no when and matches all; put that one last")
		}
		is.users = append(is.users, r.mapping(item, is.name))
	}
	return is
}

func (r *fileReader) checkURL(n *yaml.Node, address string) {
	if err := checkURL(address); err != nil {
		r.Fault(n, "%v", err)
	}
}

func (r *fileReader) keys(n *yaml.Node) string {
	where := r.text(n, "keys")
	switch {
	case where == "":
	case isURL(where):
		r.checkURL(n, where)
	default:
		where = r.path(where)
		if _, err := readKeys(where); err != nil {
			r.Fault(n, "%v", err)
		}
	}
	return where
}

func (r *fileReader) authorities(n *yaml.Node) string {
	name := r.text(n, "ca")
	if name == "" {
		return ""
	}
	pem, err := os.ReadFile(r.path(name))
	if err != nil {
		r.Fault(n, "ca: %v", err)
	} else if !x509.NewCertPool().AppendCertsFromPEM(pem) {
		r.Fault(n, "ca: %s has no certificate in PEM", name)
	}
	return string(pem)
}

func (r *fileReader) mapping(n *yaml.Node, issuer string) mapping {
	f := r.fields(n, "an entry of users", "user", "when?", "tenant?", "subject?")
	m := mapping{user: r.text(f["user"], "user"), subject: defaultSubject}
	if when := f["when"]; when != nil {
		if when.Kind == yaml.MappingNode && len(when.Content) == 0 {
			r.Fault(when, "when is empty; name a claim, or leave it out to match every token")
		}
		for _, e := range r.Entries(when, "when") {
			value := r.text(e.Value, "the value of "+e.Key)
			if e.Value.Tag == "!!bool" {
				value = strings.ToLower(value)
			}
			m.when = append(m.when, condition{r.claim(e.At), value})
		}
	}
	if f["tenant"] != nil {
		m.tenant = r.claim(f["tenant"])
	}
	if subject := f["subject"]; subject != nil && subject.Value == "none" {
		m.subject = rawjson.Pointer{}
	} else if subject != nil {
		m.subject = r.claim(subject)
	}
	if m.user != "" {
		r.checkUser(f["user"], &m, issuer)
	}
	return m
}

func (r *fileReader) checkUser(n *yaml.Node, m *mapping, issuer string) {
	if err := (certificate.Subject{Kind: certificate.User, Name: m.user}).Check(); err != nil {
		r.Fault(n, "%v", err)
	}
	hasTenant := !m.tenant.IsRoot()
	switch other, named := r.issuerOf[m.user]; {
	case named && other != issuer:
		r.Fault(n, "the issuer %s names the user %s too, so their subjects and tenants could be confused; give each issuer its own users", other, m.user)
	case named && r.file.tenants[m.user] != hasTenant:
		r.Fault(n, "the user %s is named both with and without a tenant; use two users", m.user)
	}
	r.issuerOf[m.user], r.file.tenants[m.user] = issuer, hasTenant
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

// digestOf covers what decides who a token is. Addresses and paths may differ between nodes.
func digestOf(all []*issuer) string {
	var entries []string
	for _, is := range all {
		entry := fmt.Sprintf("%q %q", is.name, slices.Sorted(slices.Values(is.audiences)))
		for _, m := range is.users {
			entry += fmt.Sprintf(" %q %q %q %q", m.user, m.tenant, m.subject, slices.Sorted(slices.Values(m.conditions())))
		}
		entries = append(entries, entry)
	}
	slices.Sort(entries)
	sum := sha256.Sum256([]byte(strings.Join(entries, "\n")))
	return hex.EncodeToString(sum[:6])
}
