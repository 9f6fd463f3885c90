package language

import (
	"crypto/md5"
	"crypto/sha1"
	"crypto/sha256"
	_ "embed"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"text/template"

	"github.com/firndb/firn/deploy/pack/internal/archive"
)

// The archives of this file unpack into one Maven repository, which a project names by its path.
const mavenGroupDir = "firn-maven/io/github/firndb/"

var (
	javaModules   = []string{"firn-client", "firn-spring-boot-starter", "firn-axon"}
	parentVersion = regexp.MustCompile(`(firn-parent</artifactId>\s*<version>)[^<]*`)
	java25OrLater = regexp.MustCompile(`Java version: (2[5-9]|[3-9]\d)`)

	//go:embed server-pom.xml
	serverPOM string
)

// mavenVersion makes a build between releases sort before its release. Maven puts a word that it
// does not know, such as "dev", after the release.
func (r Release) mavenVersion() string { return strings.Replace(r.Version, "-dev.", "-alpha.", 1) }

func checkMaven() error {
	if about, err := exec.Command("mvn", "--version").Output(); err != nil || !java25OrLater.Match(about) {
		return errors.New("install Maven and set JAVA_HOME to JDK 25 or later")
	}
	return nil
}

// maven makes the jar of firn-server for one target. FirnBinary in client/java looks for these resources.
func (s Server) maven() (archive.File, error) {
	p, err := s.platform()
	if err != nil {
		return archive.File{}, err
	}
	dir := "io/github/firndb/server/" + p.java.Classifier + "/"
	files := []archive.File{
		jarManifest("server." + s.OS + "." + s.Arch),
		{Name: dir + p.program, Data: s.Program, Mode: 0o755},
		{Name: dir + "firn.sha256", Data: fmt.Appendf(nil, "%x", sha256.Sum256(s.Program))},
	}
	for _, license := range s.Licenses {
		files = append(files, archive.File{Name: "META-INF/" + license.Name, Data: license.Data})
	}
	jar, err := archive.Zip(files, s.Date)
	if err != nil {
		return archive.File{}, err
	}
	return s.repository("server-"+p.java.Classifier, s.artifact("firn-server", "-"+p.java.Classifier+".jar", jar))
}

// javaClient builds the modules of client/java, and adds the part of firn-server that all targets share.
func (r Release) javaClient() (archive.File, error) {
	dir, err := os.MkdirTemp("", "firn-java")
	if err != nil {
		return archive.File{}, err
	}
	defer os.RemoveAll(dir)
	if err := r.stageJava(dir); err != nil {
		return archive.File{}, err
	}
	if err := r.run(dir, "mvn", "--batch-mode", "--quiet", "-Dmaven.test.skip", "-Prelease", "package"); err != nil {
		return archive.File{}, err
	}
	files, err := r.sharedServerArtifacts()
	if err != nil {
		return archive.File{}, err
	}
	type output struct{ module, suffix, path string }
	outputs := []output{{"firn-parent", ".pom", "pom.xml"}}
	for _, module := range javaModules {
		outputs = append(outputs, output{module, ".pom", module + "/pom.xml"})
		for _, suffix := range []string{".jar", "-sources.jar", "-javadoc.jar"} {
			outputs = append(outputs, output{module, suffix, module + "/target/" + module + "-" + r.mavenVersion() + suffix})
		}
	}
	for _, o := range outputs {
		data, err := os.ReadFile(filepath.Join(dir, o.path))
		if err != nil {
			return archive.File{}, err
		}
		files = append(files, r.artifact(o.module, o.suffix, data)...)
	}
	return r.repository("client", files)
}

// stageJava copies the modules to dir, with the license, the guide and the release's version.
func (r Release) stageJava(dir string) error {
	license, err := os.ReadFile("LICENSE")
	if err != nil {
		return err
	}
	readme, err := r.readme("java")
	if err != nil {
		return err
	}
	names := []string{"pom.xml"}
	files := []archive.File{{Name: "firn-client/src/main/resources/META-INF/firn/README.md", Data: readme.Data}}
	for _, module := range javaModules {
		names = append(names, module+"/pom.xml", module+"/src/main")
		files = append(files, archive.File{Name: module + "/src/main/resources/META-INF/LICENSE", Data: license})
	}
	sources, err := readFiles("client/java", names...)
	if err != nil {
		return err
	}
	for _, source := range sources {
		source.Data = parentVersion.ReplaceAll(source.Data, []byte("${1}"+r.mavenVersion()))
		files = append(files, source)
	}
	return archive.Write(dir, files)
}

// sharedServerArtifacts returns an empty jar, and a POM that adds the jar for the machine that reads it.
// Maven Central requires jars of sources and Javadoc, and accepts ones that say where these are.
func (r Release) sharedServerArtifacts() ([]archive.File, error) {
	targets := map[string]javaPlatform{} // a template visits them in order
	for name, p := range platforms {
		targets[name] = p.java
	}
	var pom strings.Builder
	values := map[string]any{"Version": r.mavenVersion(), "Home": home, "Summary": summary, "Targets": targets}
	if err := template.Must(template.New("pom").Parse(serverPOM)).Execute(&pom, values); err != nil {
		return nil, err
	}
	jar, err := archive.Zip([]archive.File{jarManifest("server")}, r.Date)
	if err != nil {
		return nil, err
	}
	note := summary + ".\n\nIt has no Java code. See " + r.tree() + "README.md for its sources and its manual.\n"
	pointer, err := archive.Zip([]archive.File{{Name: "README.md", Data: []byte(note)}}, r.Date)
	return slices.Concat(
		r.artifact("firn-server", ".pom", []byte(pom.String())),
		r.artifact("firn-server", ".jar", jar),
		r.artifact("firn-server", "-sources.jar", pointer),
		r.artifact("firn-server", "-javadoc.jar", pointer),
	), err
}

// jarManifest names the module, because Java would derive the same name for all jars of firn-server.
func jarManifest(module string) archive.File {
	text := "Manifest-Version: 1.0\r\nAutomatic-Module-Name: io.github.firndb." + module + "\r\n\r\n"
	return archive.File{Name: "META-INF/MANIFEST.MF", Data: []byte(text)}
}

// artifact returns a file at its place in the repository, and the checksums that Maven Central requires.
func (r Release) artifact(module, suffix string, data []byte) []archive.File {
	name := mavenGroupDir + module + "/" + r.mavenVersion() + "/" + module + "-" + r.mavenVersion() + suffix
	return []archive.File{
		{Name: name, Data: data},
		{Name: name + ".md5", Data: fmt.Appendf(nil, "%x", md5.Sum(data))},
		{Name: name + ".sha1", Data: fmt.Appendf(nil, "%x", sha1.Sum(data))},
	}
}

func (r Release) repository(part string, files []archive.File) (archive.File, error) {
	data, err := archive.Tar(files, r.Date)
	return archive.File{Name: "firn-maven-" + part + "-" + r.Version + ".tar", Data: data}, err
}
