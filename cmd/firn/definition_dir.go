package main

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/firndb/firn/internal/deploy"
	"github.com/firndb/firn/internal/deploy/namedquery"
	"github.com/firndb/firn/internal/encoding/textfile"
	"github.com/firndb/firn/server"
)

// definitionDir is the files of a directory and of those below it, except hidden ones.
type definitionDir struct {
	files   []deploy.File
	queries []string // the paths of .sql files, which only some commands read
	console *console
}

// loadDefinitions reads a directory, one file, or standard input for "-".
func (c *console) loadDefinitions(path string) (*deploy.Set, error) {
	read := c.readDefinitions
	if path == "-" {
		read = c.readPipedDefinitions
	}
	dir, err := read(path)
	if err != nil {
		return nil, err
	}
	return dir.load()
}

func (c *console) readPipedDefinitions(path string) (*definitionDir, error) {
	path = textfile.ShownPath(path)
	text, err := io.ReadAll(io.LimitReader(textfile.NewReader(c.in), definitionFileBytesMax+1))
	switch {
	case err != nil:
		return nil, usage("%s cannot be read: %v", path, err)
	case len(text) > definitionFileBytesMax:
		return nil, usage("%s exceeds the limit of %d bytes for a definition file; use a directory of smaller files", path, definitionFileBytesMax)
	}
	dir := definitionDir{console: c}
	return &dir, dir.addText(path, text)
}

// load allows some bare schemas to be unused, because a shared set has more than one project needs.
func (d *definitionDir) load() (*deploy.Set, error) {
	parsers := server.Parsers()
	parsers.Schemas = d.console.newBundler()
	var bare, definitions []deploy.File
	for _, f := range d.files {
		if parsers.Schemas.Add(f) {
			bare = append(bare, f)
		} else {
			definitions = append(definitions, f)
		}
	}
	set, err := deploy.Load(definitions, parsers)
	if err != nil {
		return nil, err
	}
	unused := slices.DeleteFunc(slices.Clone(bare), parsers.Schemas.Uses)
	if _, err := deploy.Load(slices.DeleteFunc(slices.Clone(unused), deploy.LooksLikeSchema), parsers); err != nil {
		return nil, err
	}
	if len(unused) > 0 {
		const format = "no definition names %s, such as %s; to validate events with one, add a definition like {type: OrderPlaced, schema: {$ref: %s}} beside it"
		text := fmt.Sprintf(format, plural(uint64(len(unused)), "JSON Schema file"), unused[0].Path, filepath.Base(unused[0].Path))
		if len(unused) == len(bare) {
			return nil, usage("%s", text)
		}
		d.console.warn(text)
	}
	return set, nil
}

// newBundler returns nil for firn mcp, whose callers may read no files.
func (c *console) newBundler() *deploy.Bundler {
	if c.forAssistant {
		return nil
	}
	return deploy.NewBundler(func(path string) []deploy.File {
		if c.watcher != nil {
			c.watcher.Add(path)
		}
		var dir definitionDir
		if info, err := os.Stat(path); err == nil && info.IsDir() {
			_ = dir.read(path, []os.FileInfo{info}) // the bundler reports the file that it misses
		} else if err == nil && info.Mode().IsRegular() {
			_ = dir.add(path, info)
		}
		return dir.files
	})
}

func (c *console) readDefinitions(path string) (*definitionDir, error) {
	info, err := os.Stat(path)
	if err != nil {
		return nil, usage("%v", err)
	}
	dir := definitionDir{console: c}
	if info.IsDir() {
		err = dir.read(path, []os.FileInfo{info})
	} else {
		err = dir.add(path, info)
	}
	if err != nil {
		return nil, err
	}
	if len(dir.files) == 0 {
		return nil, usage("%s contains no .yaml, .yml or .json files; use firn apply --export to create them from a store", path)
	}
	return &dir, nil
}

var definitionExtensions = []string{".yaml", ".yml", ".json"}

// read follows links, as a mounted ConfigMap has them. parents includes the directory itself.
func (d *definitionDir) read(dir string, parents []os.FileInfo) error {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return usage("%v", err)
	}
	for _, entry := range entries {
		name, path := strings.ToLower(entry.Name()), filepath.Join(dir, entry.Name())
		if strings.HasPrefix(name, ".") {
			continue
		}
		info, err := os.Stat(path)
		switch {
		case err != nil:
			err = usage("%v", err)
		case slices.ContainsFunc(parents, func(parent os.FileInfo) bool { return os.SameFile(parent, info) }):
		case info.IsDir():
			err = d.read(path, append(slices.Clip(parents), info))
		case slices.Contains(definitionExtensions, filepath.Ext(name)):
			err = d.add(path, info)
		case filepath.Ext(name) == ".sql":
			d.queries = append(d.queries, path)
		case slices.Contains(definitionExtensions, filepath.Ext(strings.TrimSuffix(name, ".txt"))): // as Notepad saves it
			err = usage("%s would not be read; remove .txt from its name, or move it out of the directory", path)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// loadQueries also returns the .sql files that have none.
func (d *definitionDir) loadQueries() (all []*namedquery.Query, others []string, _ error) {
	var queries definitionDir
	for _, path := range d.queries {
		info, err := os.Stat(path)
		if err != nil {
			return nil, nil, usage("%v", err)
		}
		if err := queries.add(path, info); err != nil {
			return nil, nil, err
		}
		if last := len(queries.files) - 1; !namedquery.HasQueries(queries.files[last]) {
			queries.files, others = queries.files[:last], append(others, path)
		}
	}
	all, err := namedquery.Parse(queries.files)
	return all, others, err
}

const definitionFileBytesMax = 16 << 20

func (d *definitionDir) add(path string, info os.FileInfo) error {
	if info.Size() > definitionFileBytesMax {
		return usage("%s is %d bytes, and the limit for a definition file is %d; keep other files outside the directory", path, info.Size(), definitionFileBytesMax)
	}
	text, err := textfile.ReadAtMost(path, 2*definitionFileBytesMax) // a pipe has no size, and UTF-16 may grow
	if err != nil {
		return usage("%v", err)
	}
	return d.addText(path, text)
}

func (d *definitionDir) addText(path string, text []byte) error {
	if slices.Contains(text, 0) {
		return usage("%s contains NUL bytes, so it may be UTF-16 or UTF-32; save it as UTF-8", path)
	}
	d.files = append(d.files, deploy.File{Path: path, Text: text})
	return nil
}
