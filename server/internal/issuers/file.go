package issuers

import (
	"cmp"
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
	"github.com/firndb/firn/internal/encoding/rawjson"
	"github.com/firndb/firn/internal/encoding/strictyaml"
	"github.com/firndb/firn/internal/encoding/textfile"
)

// issuer is an entry of the file under one of its names. It does not change once it is in force.
type issuer struct {
	source
	*policy
	console *consoleClient // nil: the console does not offer it

	provider *provider
}

// policy is what the names of an entry share: which signed tokens are accepted, and as whom.
type policy struct {
	firstName     string
	audiences     []string
	audienceClaim rawjson.Pointer
	required      []rawjson.Pointer
	boundTokens   string // acceptBound, refuseBound, or "", which refuses too
	groupsAsRoles string // "true", "false", or "": the file does not say
	users         []mapping
}

// file is the content of the issuers file.
type file struct {
	all         []*issuer
	tenants     map[string]bool // by the name of each user: whether its callers get a tenant
	allowsEmail map[string]bool // by the name of each user
	digest      string
	warnings    []string
}

// find returns the issuer that the file lists under a name.
func (f *file) find(name string) *issuer {
	if i := slices.IndexFunc(f.all, func(is *issuer) bool { return is.name == name }); i >= 0 {
		return f.all[i]
	}
	return nil
}

// match returns the issuer for a token's claim iss. An exact name wins over a template.
func (f *file) match(iss string) (found *issuer) {
	for _, is := range f.all {
		if nameMatches(is.name, iss) && (found == nil || is.name == iss) {
			found = is
		}
	}
	return found
}

func (f *file) names() (all []string) {
	for _, is := range f.all {
		all = append(all, is.name)
	}
	return all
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
	r := &fileReader{dir: dir, issuerOf: map[string]string{}, file: file{tenants: map[string]bool{}, allowsEmail: map[string]bool{}}}
	if root.Kind != yaml.SequenceNode {
		return nil, fmt.Errorf("it must be a list that begins with '- issuer: https://…', or [] for none")
	}
	for _, n := range r.Items(root, "the file") {
		r.addEntry(n)
	}
	if err := r.Err(); err != nil {
		return nil, err
	}
	r.file.digest, r.file.warnings = digestOf(r.file.all), warningsOf(r.file.all)
	return &r.file, nil
}

// addEntry adds an issuer for each name of an entry.
func (r *fileReader) addEntry(n *yaml.Node) {
	faults := r.Count()
	f := r.fields(n, "an issuer", "issuer", "audience", "users", "keys?", "ca?", "console?",
		"discovery?", "token-file?", "audience-claim?", "required-claims?", "bound-tokens?", "groups-as-roles?")
	names := r.texts(f["issuer"], "issuer")
	shared, from := r.policy(f, cmp.Or(names...)), r.source(f)
	for i, name := range names {
		if name != "" && r.file.find(name) != nil {
			r.Fault(f["issuer"], "the issuer %s is listed twice; use one entry, with a list of audiences if needed", name)
		}
		is := &issuer{source: from, policy: shared}
		is.name = name
		if i == 0 && f["console"] != nil {
			is.console = r.console(f["console"], shared)
		}
		switch needsDiscovery := f["keys"] == nil || is.console != nil; {
		case from.discovery != "":
			is.discoveredName = shared.firstName
		case needsDiscovery && name != "":
			is.discoveredName = canonicalName(name)
			is.discovery = discoveryURL(is.discoveredName)
			r.checkURL(f["issuer"], is.discoveredName)
		}
		r.file.all = append(r.file.all, is)
	}
	if r.Count() == faults { // an entry that was not understood may only look unsafe
		r.checkEntries(f["users"], r.file.all[len(r.file.all)-len(names):])
	}
}

// checkEntries reports each unsafe entry of users once, whichever name of the issuer shows it.
func (r *fileReader) checkEntries(users *yaml.Node, names []*issuer) {
	for i, n := range r.Items(users, "users") {
		for _, is := range names {
			if fault := is.checkEntry(&is.users[i]); fault != "" {
				r.Fault(n, "%s", fault)
				break
			}
		}
	}
}

func (r *fileReader) policy(f map[string]*yaml.Node, name string) *policy {
	p := &policy{firstName: name, audiences: r.texts(f["audience"], "audience"), audienceClaim: defaultAudience}
	if n := f["audience-claim"]; n != nil {
		p.audienceClaim = r.claim(n)
	}
	for _, n := range r.oneOrList(f["required-claims"], "required-claims") {
		p.required = append(p.required, r.claim(n))
	}
	p.boundTokens = r.choice(f["bound-tokens"], "bound-tokens", refuseBound, acceptBound)
	p.groupsAsRoles = r.choice(f["groups-as-roles"], "groups-as-roles", "true", "false")
	p.users = r.users(f["users"], name)
	return p
}

func (r *fileReader) source(f map[string]*yaml.Node) source {
	s := source{keys: r.keys(f["keys"]), authorities: r.authorities(f["ca"]), discovery: r.text(f["discovery"], "discovery")}
	s.tokenFile, _ = r.secretFile(f["token-file"], "token-file")
	if s.discovery != "" {
		r.checkURL(f["discovery"], s.discovery)
	}
	return s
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
		r.Fault(n, "ca: %s contains no PEM certificate", name)
	}
	return string(pem)
}

// digestOf covers what decides who a token is. Addresses and paths may differ between nodes.
// Nodes of different releases compare it, so a setting counts only where a file uses it.
func digestOf(all []*issuer) string {
	var entries []string
	for _, is := range all {
		entry := fmt.Sprintf("%q %q", is.name, slices.Sorted(slices.Values(is.audiences)))
		for _, m := range is.users {
			entry += fmt.Sprintf(" %q %q %q %q", m.user, m.tenant, m.subject, slices.Sorted(slices.Values(m.conditions())))
		}
		if is.audienceClaim.String() != defaultAudience.String() {
			entry += fmt.Sprintf(" audience-claim %q", is.audienceClaim)
		}
		if is.required != nil {
			entry += fmt.Sprintf(" required-claims %q", is.required)
		}
		if is.boundTokens == refuseBound {
			entry += " bound-tokens"
		}
		if is.groupsAsRoles != "" {
			entry += " groups-as-roles " + is.groupsAsRoles
		}
		entries = append(entries, entry)
	}
	slices.Sort(entries)
	sum := sha256.Sum256([]byte(strings.Join(entries, "\n")))
	return hex.EncodeToString(sum[:6])
}
