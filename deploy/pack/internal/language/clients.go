package language

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"

	"github.com/firndb/firn/deploy/pack/internal/archive"
)

// Client is the package of one language.
type Client struct {
	name       string
	checkTools func() error // says what to install
	pack       func(Release) (archive.File, error)
}

var clients = []Client{
	{"python", checkPip, Release.pythonClient},
	{"typescript", checkNPM, Release.typeScriptClient},
	{"java", checkMaven, Release.javaClient},
}

// ChooseClients returns all clients but the named ones. It fails if one of them cannot be built here.
func ChooseClients(without ...string) ([]Client, error) {
	chosen := slices.Clone(clients)
	for _, name := range without {
		hasName := func(c Client) bool { return c.name == name }
		if !slices.ContainsFunc(clients, hasName) {
			return nil, fmt.Errorf("%q is not a client; use --without with python, typescript or java", name)
		}
		chosen = slices.DeleteFunc(chosen, hasName)
	}
	var missing []error
	for _, client := range chosen {
		if err := client.checkTools(); err != nil {
			missing = append(missing, fmt.Errorf("cannot build the %s client; %w, or add --without %[1]s", client.name, err))
		}
	}
	return chosen, errors.Join(missing...)
}

func checkPip() error {
	if exec.Command("python3", "-c", "import pip").Run() != nil {
		return errors.New("install python3 and pip")
	}
	return nil
}

func checkNPM() error {
	if _, err := exec.LookPath("npm"); err != nil {
		return errors.New("install npm")
	}
	return nil
}

var manifestVersion = regexp.MustCompile(`(?m)^(version = |  "version": )"[^"]*"`)

// pythonClient builds the wheel of client/python, with the build backend that the tests pin.
func (r Release) pythonClient() (archive.File, error) {
	dir, err := os.MkdirTemp("", "firn-python")
	if err != nil {
		return archive.File{}, err
	}
	defer os.RemoveAll(dir)
	if err := r.stage(dir, "python", r.pythonVersion(), "pyproject.toml", "requirements-dev.txt"); err != nil {
		return archive.File{}, err
	}
	if err := r.run(dir, "python3", "-m", "pip", "install", "--no-compile", "--target=.", "--constraint=requirements-dev.txt", "flit_core"); err != nil {
		return archive.File{}, err
	}
	if err := r.run(dir, "python3", "-m", "flit_core.wheel", "--outdir=."); err != nil {
		return archive.File{}, err
	}
	name := "firndb-" + r.pythonVersion() + "-py3-none-any.whl"
	data, err := os.ReadFile(filepath.Join(dir, name))
	return archive.File{Name: name, Data: data}, err
}

// typeScriptClient compiles and packs client/typescript.
func (r Release) typeScriptClient() (archive.File, error) {
	dir, err := os.MkdirTemp("", "firn-typescript")
	if err != nil {
		return archive.File{}, err
	}
	defer os.RemoveAll(dir)
	if err := r.stage(dir, "typescript", r.Version, "package.json", "package-lock.json", "tsconfig.json"); err != nil {
		return archive.File{}, err
	}
	if err := r.run(dir, "npm", "ci", "--include=dev", "--prefer-offline", "--ignore-scripts", "--no-audit"); err != nil {
		return archive.File{}, err
	}
	if err := r.run(dir, "npm", "run", "prepack"); err != nil {
		return archive.File{}, err
	}
	files, err := readFiles(dir, "package.json", "README.md", "LICENSE", "dist")
	if err != nil {
		return archive.File{}, err
	}
	return r.tarball("client", files)
}

// stage copies a client's sources, its guide and the license to dir, and writes the version into its manifest.
func (r Release) stage(dir, client, version, manifest string, others ...string) error {
	files, err := readFiles("client/"+client, append([]string{manifest, "src"}, others...)...)
	if err != nil {
		return err
	}
	files[0].Data = manifestVersion.ReplaceAll(files[0].Data, []byte(`$1"`+version+`"`))
	readme, err := r.readme(client)
	if err != nil {
		return err
	}
	license, err := readFiles(".", "LICENSE")
	if err != nil {
		return err
	}
	files = append(files, readme)
	if client == "python" { // pip installs the README only as a part of the metadata
		files = append(files, archive.File{Name: "src/firn/README.md", Data: readme.Data})
	}
	return archive.Write(dir, append(files, license...))
}

var relativeLink = regexp.MustCompile(`\]\(((?:\.\./|[\w-]+\.md)[^)\s]*)\)`)

// readme returns a client's guide as the README of its package. Registries show it, so its links become absolute.
func (r Release) readme(client string) (archive.File, error) {
	guide, err := os.ReadFile("docs/guides/" + client + ".md")
	guide = relativeLink.ReplaceAllFunc(guide, func(link []byte) []byte {
		target := relativeLink.FindSubmatch(link)[1]
		return []byte("](" + r.tree() + path.Join("docs/guides", string(target)) + ")")
	})
	return archive.File{Name: "README.md", Data: guide}, err
}

// readFiles reads the named files and directories of dir, in that order.
func readFiles(dir string, names ...string) ([]archive.File, error) {
	var files []archive.File
	for _, name := range names {
		err := fs.WalkDir(os.DirFS(dir), name, func(path string, entry fs.DirEntry, err error) error {
			if err != nil || entry.IsDir() {
				return err
			}
			data, err := os.ReadFile(filepath.Join(dir, path))
			files = append(files, archive.File{Name: path, Data: data})
			return err
		})
		if err != nil {
			return nil, err
		}
	}
	return files, nil
}

func (r Release) run(dir, program string, args ...string) error {
	cmd := exec.Command(program, args...)
	cmd.Dir = dir
	cmd.Env = append(cmd.Environ(), fmt.Sprint("SOURCE_DATE_EPOCH=", r.Date.Unix()), "PIP_DISABLE_PIP_VERSION_CHECK=1")
	if output, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("%s: %w\n%s", cmd, err, output)
	}
	return nil
}
