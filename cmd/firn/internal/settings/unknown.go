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
// any setting after a mistyped prefix, or one of nodeOnly after the product's name.
func (s *Settings) CheckVariables(environ, nodeOnly []string) error {
	var faults []string
	for _, entry := range slices.Sorted(slices.Values(environ)) {
		variable, value, _ := strings.Cut(entry, "=")
		name, hasPrefix := strings.CutPrefix(flagName(variable), flagName(s.prefix))
		isSetting := s.flags.Lookup(name) != nil && s.Variable(name) == variable
		if isSetting || value == "" || injected.MatchString(entry) {
			continue
		}
		meant := s.resembled(variable, value, nodeOnly)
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

// valueKind ends a name such as FIRN_TLS_DIR.
var valueKind = regexp.MustCompile(`(file|dir|path|url|enabled)$`)

// resembled returns the unset setting whose variable is a slip away from this one, or "".
func (s *Settings) resembled(variable, value string, nodeOnly []string) (meant string) {
	got := strings.Replace(lettersOf(variable), "firndb", "firn", 1)
	mayAskForIt := strings.HasPrefix(got, "firn") && !slices.Contains([]string{"0", "false", "no", "off"}, strings.ToLower(value))
	s.flags.VisitAll(func(f *pflag.Flag) {
		const longName = 8
		slips := min(1+len(f.Name)/longName, 2)
		resembles := func(prefix string) bool {
			want := lettersOf(prefix + f.Name)
			return min(spelling.Edits(slips, got, want), spelling.Edits(slips, valueKind.ReplaceAllString(got, ""), want)) <= slips
		}
		if meant != "" || s.sources[f.Name] != Default {
			return
		}
		if resembles(s.prefix) || mayAskForIt && slices.Contains(nodeOnly, f.Name) && resembles("firn") {
			meant = f.Name
		}
	})
	return meant
}

func lettersOf(name string) string { return strings.ReplaceAll(flagName(name), "-", "") }
