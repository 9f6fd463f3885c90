package bucket

import (
	"cmp"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"gopkg.in/ini.v1"

	"github.com/firndb/firn"
)

// profile is the section that AWS_PROFILE names, in each of AWS's files that has it: first
// credentials, then config. The library reads only the first, and no region or endpoint.
type profile []profileSection

type profileSection struct {
	file string
	*ini.Section
}

// get returns a value without its quotes, which only a command line needs.
func (s profileSection) get(key string) string { return strings.Trim(s.Key(key).String(), `"'`) }

func readProfile() (profile, error) {
	name := cmp.Or(os.Getenv("AWS_PROFILE"), "default")
	var p profile
	for _, source := range []struct {
		variable, usual string
		sections        []string
	}{
		{"AWS_SHARED_CREDENTIALS_FILE", "credentials", []string{name}},
		{"AWS_CONFIG_FILE", "config", []string{"profile " + name, name}},
	} {
		file := os.Getenv(source.variable)
		named := file != ""
		if home, err := os.UserHomeDir(); err == nil && !named {
			file = filepath.Join(home, ".aws", source.usual)
		}
		text, err := readText(file)
		if missing(err) || !named && errors.Is(err, fs.ErrPermission) { // a service's home may be closed to it
			continue
		}
		if err != nil {
			return nil, firn.Errorf(firn.ErrInvalid, "cannot read the AWS configuration: %v", err)
		}
		parsed, err := ini.LoadSources(ini.LoadOptions{PreserveSurroundedQuote: true}, []byte(text))
		if err != nil { // which quotes the line, and so perhaps a secret
			return nil, firn.Errorf(firn.ErrInvalid, "%s has a line that is neither [PROFILE] nor NAME = VALUE", file)
		}
		for _, title := range source.sections {
			if section, err := parsed.GetSection(title); err == nil {
				p = append(p, profileSection{file, section})
				break
			}
		}
	}
	if len(p) == 0 && name != "default" {
		return nil, firn.Errorf(firn.ErrInvalid, "AWS_PROFILE is %q, but neither the credentials file nor the config file of AWS has this profile", name)
	}
	return p, nil
}

// find returns the first section that sets a key.
func (p profile) find(key string) (profileSection, bool) {
	for _, section := range p {
		if section.get(key) != "" {
			return section, true
		}
	}
	return profileSection{}, false
}

func (p profile) get(key string) string {
	if section, ok := p.find(key); ok {
		return section.get(key)
	}
	return ""
}

func isTrue(variable string) bool { return strings.EqualFold(os.Getenv(variable), "true") }
