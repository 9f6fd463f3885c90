package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/firndb/firn/cmd/firn/internal/cmdline"
	"github.com/firndb/firn/cmd/firn/internal/escape"
	"github.com/firndb/firn/internal/deploy"
	"github.com/firndb/firn/internal/deploy/namedquery"
	"github.com/firndb/firn/internal/deploy/scenario"
	"github.com/firndb/firn/internal/typegen"
)

// moduleFile is the file that firn types writes.
type moduleFile struct {
	path       string
	isPydantic bool
}

func newTypesCommand(c *console) *cobra.Command {
	var out moduleFile
	var check bool
	cmd := &cobra.Command{
		Use:        "types DIR --out FILE",
		SuggestFor: []string{"generate", "codegen"},
		Short:      "Generate a TypeScript or Python module from definitions, without a server",
		Long: `Write one module with the types of the definitions in DIR: the events from their
schemas, each fold's state, each view's row, the names of folds, groups and constraints,
and a function for each named query in the .sql files.

FILE ends in .ts for TypeScript, or in .py for Python. The same definitions always give
the same bytes, so commit the file, and run the command with --check in CI. A file that
the command has not written is never replaced.

The exit status is 1 if --check finds the file out of date, and 2 if a definition or a
query is invalid. See firn docs guides/types.`,
		Example: `  firn types definitions --out src/firn.gen.ts
  firn types definitions --out firn_types.py --pydantic --check`,
		Args: cmdline.Args("DIR"),
		RunE: func(cmd *cobra.Command, words []string) error {
			if out.path == "" {
				return usage("--out is required; name a file that ends in .ts or .py")
			}
			return c.local(cmd, func(s *session) error {
				if check {
					return c.checkTypes(s.ctx, words[0], out)
				}
				return c.writeTypes(s.ctx, words[0], out)
			})
		},
	}
	cmd.Flags().StringVar(&out.path, "out", "", "the `FILE` to write, which ends in .ts or .py")
	cmd.Flags().BoolVar(&out.isPydantic, "pydantic", false, "write Pydantic models with the schemas' bounds, instead of dataclasses")
	cmd.Flags().BoolVar(&check, "check", false, "write nothing, and fail if the file is out of date")
	return cmd
}

// writeTypes leaves a file alone that is up to date, so that no watcher of it restarts.
func (c *console) writeTypes(ctx context.Context, dir string, out moduleFile) error {
	module, old, err := c.generateTypes(ctx, dir, out)
	if err != nil || bytes.Equal(module, old) {
		return err
	}
	if firstLine, _, _ := bytes.Cut(old, []byte("\n")); len(bytes.TrimSpace(old)) > 0 && !bytes.Contains(firstLine, []byte(typegen.Marker)) {
		return usage("%s was not written by firn types; choose another file, or remove it first", out.path)
	}
	if err := os.MkdirAll(filepath.Dir(out.path), 0o777); err != nil {
		return err
	}
	if err := os.WriteFile(out.path, module, 0o666); err != nil {
		return err
	}
	_, err = fmt.Fprintln(c.err, "wrote", escape.Line(out.path))
	return err
}

func (c *console) checkTypes(ctx context.Context, dir string, out moduleFile) error {
	module, old, err := c.generateTypes(ctx, dir, out)
	switch {
	case err != nil || bytes.Equal(module, old):
		return err
	case old == nil:
		return fmt.Errorf("%s does not exist; run the command without --check", out.path)
	}
	return fmt.Errorf("%s is out of date; run the command without --check", out.path)
}

// generateTypes also returns what the file has, apart from what differs between checkouts; nil if there is none.
func (c *console) generateTypes(ctx context.Context, dir string, out moduleFile) (module, old []byte, _ error) {
	generate, err := out.generator()
	if err != nil {
		return nil, nil, err
	}
	m, err := c.loadModule(ctx, dir)
	if err != nil {
		return nil, nil, err
	}
	for _, note := range m.Notes {
		fmt.Fprintln(c.err, "firn:", escape.Line(note))
	}
	old, err = os.ReadFile(out.path)
	if errors.Is(err, os.ErrNotExist) {
		return generate(m), nil, nil
	}
	if err != nil {
		return nil, nil, usage("%v", err)
	}
	return generate(m), deploy.PlainText(old), nil
}

func (out moduleFile) generator() (func(*typegen.Module) []byte, error) {
	switch name := strings.ToLower(filepath.Base(out.path)); {
	case name == "firn.py" || name == "pydantic.py":
		return nil, usage("%s would hide the package %s; choose another name, such as firn_types.py", out.path, strings.TrimSuffix(name, ".py"))
	case strings.HasSuffix(name, ".d.ts"):
		return nil, usage("%s can have no code, but the module has; choose a name that ends in .ts only", out.path)
	case strings.HasSuffix(name, ".py") && out.isPydantic:
		return (*typegen.Module).Pydantic, nil
	case out.isPydantic:
		return nil, usage("--pydantic is for Python, but the module is %q; name a file that ends in .py", out.path)
	case strings.HasSuffix(name, ".py"):
		return (*typegen.Module).Python, nil
	case strings.HasSuffix(name, ".ts") || strings.HasSuffix(name, ".mts"):
		return (*typegen.Module).TypeScript, nil
	}
	return nil, usage("cannot tell the language of %s; use a name that ends in .ts for TypeScript, or in .py for Python", out.path)
}

func (c *console) loadModule(ctx context.Context, path string) (*typegen.Module, error) {
	dir, err := c.readDefinitions(path)
	if err != nil {
		return nil, err
	}
	set, err := dir.load()
	if err != nil {
		return nil, err
	}
	if len(set.Items) == 0 {
		return nil, usage("%s contains no definitions; to run tests, use firn test", path)
	}
	if err := set.CheckAlone(); err != nil {
		return nil, err
	}
	queries, others, err := dir.loadQueries()
	if err != nil {
		return nil, err
	}
	for _, path := range others {
		c.warn(path + " is not read; put a line such as -- name: open_orders above each query, with nothing after the name")
	}
	var views []*namedquery.Query
	for _, view := range set.Present(deploy.View) {
		views = append(views, namedquery.Rows(view.Name, view.Place()))
	}
	failed, err := scenario.Check(ctx, set, slices.Concat(views, queries))
	if err != nil {
		return nil, err
	}
	var faults []string
	for _, r := range failed {
		faults = append(faults, fmt.Sprintf("%s: %s: %s", r.File, r.Test, r.Failures[0].Message))
	}
	if faults != nil {
		return nil, usage("%s", strings.Join(faults, "\n"))
	}
	return typegen.NewModule(set, views, queries)
}
