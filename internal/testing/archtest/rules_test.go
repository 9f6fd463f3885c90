package archtest

import (
	"fmt"
	"go/ast"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"
)

// separation is one thing that a package, with all it compiles, never meets.
// The drawing could be changed by whoever adds an arrow; these are decisions.
type separation struct {
	from    string
	never   []string // short names, or path prefixes of other modules
	because string
}

var separations = []separation{
	{"client", []string{"github.com/cockroachdb/pebble", "github.com/hashicorp/raft", "engine", "replication", "server"},
		"a user's program that imports the client compiles neither Pebble nor Raft"},
	{"client/projection", []string{"modernc.org", "github.com/jackc", "client", "server/wire", "engine", "replication", "server"},
		"a read model is fed from any store, through the database driver that the program chooses"},
	{"engine", []string{"github.com/hashicorp/raft", "replication", "server", "server/wire", "client"},
		"the engine does not know Raft, and its only input is commands"},
	{"engine/internal/apply", []string{"net", "os/exec", "backup/bucket", "engine/internal/rewrite"},
		"Apply cannot reach the network, and depends on nothing that a node does by itself"},
	{"engine/internal/apply", []string{"cron"}, "nodes may have different zone data, so the leader proposes the times of a cron expression"},
	{"engine/internal/rewrite", []string{"engine/internal/apply"}, "a rewrite goes by what Apply has published"},
	{"replication", []string{"engine", "server", "server/wire", "client"},
		"Raft does not know Pebble's keys; it carries commands"},
	{"server/internal/tcp", []string{"server/internal/web", "server/internal/kurrent", "engine", "replication"},
		"no door knows another door, and a door asks the service"},
	{"server/internal/web", []string{"server/internal/tcp", "server/internal/kurrent", "engine", "replication"},
		"no door knows another door, and a door asks the service"},
	{"server/internal/kurrent", []string{"server/internal/tcp", "server/internal/web", "engine", "replication"},
		"no door knows another door, and a door asks the service"},
	{"server/internal/console", []string{"server/internal/service", "server/internal/web", "engine", "replication"},
		"the console has no rights of its own: it asks the HTTP API"},
	{"server/internal/views/query", []string{"server/internal/views/writer"},
		"a query only reads what is committed, and learns of it from the catalog"},
	{"server/internal/views/writer", []string{"server/internal/views/query", "server/internal/views/query/sqlrewrite"},
		"the rows of a view depend on events and definitions, never on who asks or how"},
	{"server/internal/views/schema", []string{"server/internal/views/writer", "server/internal/views/query", "server/internal/views/query/sqlrewrite"},
		"the file's tables are the contract between the writer and the queries, and depend on neither"},
	{"server/internal/views/definition", []string{"server/internal/views/schema", "server/internal/views/writer", "server/internal/views/query", "server/internal/views/query/sqlrewrite"},
		"a definition is parsed and evaluated without a file, as in a dry run"},
	{"server", []string{"docs", "internal/manual"}, "only the command links the manual, so that an edit of a page rebuilds little"},
	{"bench", []string{"engine", "replication", "server", "github.com/cockroachdb/pebble", "github.com/hashicorp/raft"},
		"the benchmarks drive any Store, or nodes in processes of their own"},
}

// meetings names every way on which a package meets what it must not. A package
// that is not there is a fault too: a rule about nothing proves nothing.
func meetings(s sources, rules []separation) []string {
	var faults []string
	for _, rule := range rules {
		if s[rule.from] == nil {
			faults = append(faults, fmt.Sprintf("there is a rule for the package %s, which the sources do not have", rule.from))
			continue
		}
		ways := s.reach(rule.from)
		for _, never := range rule.never {
			if way, met := ways[never]; met {
				faults = append(faults, fmt.Sprintf("%s: %s", way, rule.because))
			}
			for _, name := range slices.Sorted(maps.Keys(ways)) {
				if p := s[name]; p != nil && slices.ContainsFunc(p.foreign, func(f string) bool { return f == never || strings.HasPrefix(f, never+"/") }) {
					faults = append(faults, fmt.Sprintf("%s → %s: %s", ways[name], never, rule.because))
				}
			}
		}
	}
	return faults
}

// beyondStandard returns the imports of a package that are not of the standard
// library: its paths are the ones whose first element has no dot.
func beyondStandard(p *pkg) []string {
	outside := slices.Clone(p.firn)
	for _, f := range p.foreign {
		if first, _, _ := strings.Cut(f, "/"); strings.Contains(first, ".") {
			outside = append(outside, f)
		}
	}
	return outside
}

// chance finds what makes code answer differently when it is run again: the
// clock's and the dice's names that a file of the folders uses, as
// "engine/apply.go" → "time.Now". Packages for tests, whose names end in test,
// are not asked.
func chance(root fs.FS, folders ...string) (map[string][]string, error) {
	clock := []string{"Now", "Since", "Until", "Sleep"}
	found := map[string][]string{}
	err := eachSource(root, func(dir, file string) error {
		inside := slices.ContainsFunc(folders, func(f string) bool { return dir == f || strings.HasPrefix(dir, f+"/") })
		if !inside || strings.HasSuffix(path.Base(dir), "test") {
			return nil
		}
		parsed, err := parse(root, file, 0)
		if err != nil {
			return err
		}
		names := map[string]string{} // what the file calls its imports
		for _, spec := range parsed.Imports {
			importPath := strings.Trim(spec.Path.Value, `"`)
			if strings.HasSuffix(importPath, "/rand") || strings.HasPrefix(importPath, "math/rand") {
				found[file] = append(found[file], importPath)
			}
			name := path.Base(importPath)
			if spec.Name != nil {
				name = spec.Name.Name
			}
			names[name] = importPath
		}
		ast.Inspect(parsed, func(n ast.Node) bool {
			if s, ok := n.(*ast.SelectorExpr); ok {
				if x, ok := s.X.(*ast.Ident); ok && names[x.Name] == "time" && slices.Contains(clock, s.Sel.Name) {
					found[file] = append(found[file], "time."+s.Sel.Name)
				}
			}
			return true
		})
		slices.Sort(found[file])
		found[file] = slices.Compact(found[file])
		return nil
	})
	return found, err
}
