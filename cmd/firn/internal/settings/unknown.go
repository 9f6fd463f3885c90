package settings

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/cmdline"
	"github.com/firndb/firn/internal/spelling"
)

// injected matches the NAME=VALUE that Kubernetes and Docker's links set for a service of any name.
var injected = regexp.MustCompile(`^\w+_(SERVICE_HOST=|SERVICE_PORT(_\w+)?=\d+$|PORT=(tcp|udp|sctp)://|PORT_\d+_(TCP|UDP|SCTP)\w*=|NAME=/[\w.-]+/[\w.-]+$|ENV_\w+=)`)

// CheckVariables returns an error for each NAME=VALUE that is meant as a setting, but is none. Call it
// once all sources are read. It leaves the values out, which may be secrets.
//
// A name with the prefix must be a setting. Other names belong to clients and scripts, which may
// pass them on as flags. So these are refused only if they resemble a setting that nothing has set:
// any setting after a mistyped prefix, or one of the protections after the prefix's first word.
func (s *Settings) CheckVariables(environ, protections []string) error {
	var faults []string
	for _, entry := range slices.Sorted(slices.Values(environ)) {
		variable, value, _ := strings.Cut(entry, "=")
		name, hasPrefix := strings.CutPrefix(flagName(variable), flagName(s.prefix))
		isSetting := s.flags.Lookup(name) != nil && s.Variable(name) == variable
		if isSetting || value == "" || injected.MatchString(entry) {
			continue
		}
		meant := s.meantWithoutPrefix(name, value, protections)
		if hasPrefix {
			meant = cmdline.NearestFlag(s.flags, name)
		}
		switch {
		case meant != "":
			faults = append(faults, fmt.Sprintf("the variable %.100s is not a setting; did you mean %s? Otherwise unset it", variable, s.Variable(meant)))
		case hasPrefix:
			faults = append(faults, fmt.Sprintf("the variable %.100s is not a setting; unset it, or use %s and the name of a flag in --help", variable, s.prefix))
		}
	}
	if faults == nil {
		return nil
	}
	return firn.Errorf(firn.ErrInvalid, "%s", strings.Join(faults, "\n"))
}

// valueKind ends a name such as FIRN_BUCKET_URL.
var valueKind = regexp.MustCompile(`-(file|url|enabled)$`)

// meantWithoutPrefix returns the unset setting that a variable resembles, or "".
func (s *Settings) meantWithoutPrefix(name, value string, protections []string) string {
	var all []string
	s.flags.VisitAll(func(f *pflag.Flag) { all = append(all, f.Name) })
	prefix := flagName(s.prefix)
	for i := range name {
		head, rest := name[:i], name[i:]
		if !strings.HasSuffix(head, "-") {
			continue
		}
		if spelling.Edits(1, head, prefix) <= 1 {
			return s.unsetAmong(rest, all)
		}
		asksForIt := !slices.Contains([]string{"0", "false", "no", "off"}, strings.ToLower(value))
		if meant := s.unsetAmong(rest, protections); meant != "" && asksForIt && strings.HasPrefix(prefix, head) {
			return meant
		}
	}
	return ""
}

func (s *Settings) unsetAmong(name string, names []string) string {
	if !slices.Contains(names, name) {
		name = valueKind.ReplaceAllString(name, "")
	}
	if !slices.Contains(names, name) {
		name = spelling.Mistyped(name, names)
	}
	if s.sources[name] != Default {
		return ""
	}
	return name
}
