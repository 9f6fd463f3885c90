package firn

import (
	"bytes"
	"encoding/json"
	"errors"
	"slices"
	"strings"
)

// Rights is a set of things that a user may do. docs/reference/permissions.md lists which call
// needs which right.
type Rights uint32

// The rights. The numbers are sent over the wire.
const (
	RightRead    Rights = 1 << iota // read, subscribe, list, look into the past
	RightAppend                     // append, set a stream's metadata
	RightDelete                     // delete, tombstone, truncate, set limits
	RightConsume                    // create and use consumer groups
	RightOperate                    // verify, scavenge, move leadership, promote and remove nodes, list connections
	RightMetrics                    // see the statistics and metrics of the whole store
	RightBackup                     // take backups, which contain every stream
	RightErase                      // erase streams and subjects, and list the erasures
	RightDefine                     // see and change folds, views, upcasters, schemas and groups, but read no events

	// StreamRights are the rights to use streams. A [Rule] can limit these and [RightErase] to some streams.
	StreamRights = RightRead | RightAppend | RightDelete | RightConsume
)

var rightNames = []string{"read", "append", "delete", "consume", "operate", "metrics", "backup", "erase", "define"}

// Names returns the name of each right in the set.
func (r Rights) Names() []string {
	names := []string{}
	for i, name := range rightNames {
		if r&(1<<i) != 0 {
			names = append(names, name)
		}
	}
	return names
}

// String returns the names of the rights, separated by commas.
func (r Rights) String() string { return strings.Join(r.Names(), ",") }

// Rule names rights, and the streams that they apply to. Its text is the rights,
// optionally followed by a colon and the prefix: "read,append:order-", "metrics".
// Before a prefix, "all" means [StreamRights].
type Rule struct {
	Rights Rights
	Prefix string // of the streams' names, byte for byte; "": every stream
}

// ParseRule parses the text of a rule.
func ParseRule(text string) (Rule, error) {
	names, prefix, limited := strings.Cut(text, ":")
	r := Rule{Prefix: prefix}
	for name := range strings.SplitSeq(names, ",") {
		switch i := slices.Index(rightNames, name); {
		case i >= 0:
			r.Rights |= 1 << i
		case name == "all" && limited:
			r.Rights |= StreamRights
		default:
			return Rule{}, Errorf(ErrInvalid, "the rule %.80q: %.40q is not a permission; write PERMISSIONS, PERMISSIONS:PREFIX or all:PREFIX, as in read,append:order-. The permissions are %s", text, name, strings.Join(rightNames, ", "))
		}
	}
	if !limited || r == (Rule{RightRead, AuditStream}) {
		return r, nil
	}
	if whole := r.Rights &^ (StreamRights | RightErase); whole != 0 {
		return Rule{}, Errorf(ErrInvalid, "the rule %.80q: %s applies to the whole store; put it in a rule without a prefix", text, whole)
	}
	// An exception that matches no stream by mistake would protect nothing.
	if strings.HasSuffix(prefix, "*") || strings.TrimSpace(prefix) != prefix || strings.Contains(prefix, ",") {
		return Rule{}, Errorf(ErrInvalid, "the rule %.80q has an invalid prefix; use one prefix without a comma, a trailing '*' or surrounding whitespace, as in read:order-", text)
	}
	if err := checkUserStreams([]string{prefix}); err != nil {
		return Rule{}, Errorf(ErrInvalid, "the rule %.80q: %v", text, err)
	}
	return r, nil
}

// String returns the text of the rule.
func (r Rule) String() string {
	switch {
	case r.Prefix == "":
		return r.Rights.String()
	case r.Rights == StreamRights:
		return "all:" + r.Prefix
	}
	return r.Rights.String() + ":" + r.Prefix
}

// MarshalText is like String.
func (r Rule) MarshalText() ([]byte, error) { return []byte(r.String()), nil }

// UnmarshalText is like [ParseRule].
func (r *Rule) UnmarshalText(text []byte) (err error) {
	*r, err = ParseRule(string(text))
	return err
}

// Rules say what a user or a role may do: what a rule in Allow grants, unless a rule
// in Deny matches. A rule that denies reading also denies consuming.
type Rules struct {
	Allow []Rule `json:"allow,omitempty"`
	Deny  []Rule `json:"deny,omitempty"`
}

// RulesMax is the highest number of rules that one user or role allows, and that it
// denies.
const RulesMax = 64

// Source returns the rules as the source of a definition of class [RoleDefinition].
func (r Rules) Source() []byte { return marshalSource(r) }

// ParseRules parses and checks what [Rules.Source] returns.
func ParseRules(source []byte) (r Rules, err error) {
	if err := unmarshalSource(source, &r, `a role is defined by {"allow":[…], "deny":[…]}`); err != nil {
		return Rules{}, err
	}
	return r, checkRules(&r.Allow, &r.Deny)
}

func checkRules(lists ...*[]Rule) error {
	for _, rules := range lists {
		switch {
		case rules == nil:
		case len(*rules) > RulesMax:
			return Errorf(ErrInvalid, "there are %d rules, and the limit is %d; use a common prefix for related streams", len(*rules), RulesMax)
		case slices.Contains(*rules, Rule{}):
			return Errorf(ErrInvalid, `null is not a valid rule; use a string such as "read:order-"`)
		}
	}
	return nil
}

func marshalSource(v any) []byte {
	b, err := json.Marshal(v)
	if err != nil {
		panic(err) // cannot happen: strings, numbers, and times that were checked
	}
	return b
}

// unmarshalSource refuses unknown members, because one of them could be meant to
// take a right away. form describes a valid source.
func unmarshalSource(source []byte, v any, form string) error {
	d := json.NewDecoder(bytes.NewReader(source))
	d.DisallowUnknownFields()
	switch err := d.Decode(v); {
	case errors.Is(err, ErrInvalid):
		return err
	case err != nil:
		return Errorf(ErrInvalid, "%s: %.200v", form, err)
	case d.More():
		return Errorf(ErrInvalid, "%s; remove the text after the JSON object", form)
	}
	return nil
}
